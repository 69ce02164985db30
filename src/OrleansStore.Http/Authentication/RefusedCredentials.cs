using Microsoft.AspNetCore.Http;
using OrleansStore.Http.Listening;

namespace OrleansStore.Http.Authentication;

/// <summary>Remembers recent credentials that a current table did not accept. It keeps only hash codes, in a fixed number of slots.</summary>
/// <remarks>Safe for concurrent use.</remarks>
internal sealed class RefusedCredentials
{
    private const int SlotCount = 4096;

    private readonly int[] _codes = new int[SlotCount];

    public void Add(HttpContext http)
    {
        var code = CodeOf(http);
        _codes[code & (SlotCount - 1)] = code;
    }

    public bool Contains(HttpContext http) => CodeOf(http) is var code && _codes[code & (SlotCount - 1)] == code;

    private static int CodeOf(HttpContext http) =>
        HashCode.Combine((string?)http.Request.Headers.Authorization, (string?)http.Request.Headers.Cookie, http.Features.Get<PresentedCertificate>());
}
