using System.Security.Cryptography;
using System.Text;

namespace OrleansStore.Http.KeyValue;

/// <summary>Random bits that become part of a request's content, and must therefore be the same in every attempt.</summary>
internal static class RequestBits
{
    /// <summary>Returns 16 bytes derived from the request id, or random bytes if the request has no id.</summary>
    public static byte[] Of(RequestId id) => id.Form == RequestIdForm.None
        ? RandomNumberGenerator.GetBytes(16)
        : SHA256.HashData(Encoding.ASCII.GetBytes(id.ToString()))[..16];
}
