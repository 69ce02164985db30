using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.DependencyInjection;
using OrleansStore.Client;
using OrleansStore.Extensions.DataProtection;

namespace OrleansStore.Extensions;

/// <summary>Keeps the key ring of ASP.NET Core data protection in the store.</summary>
public static class StoreDataProtectionExtensions
{
    /// <summary>Keeps the keys in the <see cref="IStore"/> of the container, under <c>data-protection/{NAME}/</c>.</summary>
    /// <remarks>Every user who can read these records can forge cookies, unless a <c>ProtectKeysWith</c> method encrypts the keys.</remarks>
    /// <param name="builder">The data protection builder.</param>
    /// <param name="name">The name of the key ring: 1 to 64 ASCII letters, digits, dots, hyphens and underscores.</param>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public static IDataProtectionBuilder PersistKeysToOrleansStore(this IDataProtectionBuilder builder, string name = "default")
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(name);
        if (name.Length is 0 or > 64 || !name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_'))
        {
            throw new ArgumentException($"The key ring is named '{name}'. Use 1 to 64 ASCII letters, digits, dots, hyphens and underscores.", nameof(name));
        }

        // The braces keep the ring in one bucket, so that reading it does not depend on all buckets.
        builder.Services.AddOptions<KeyManagementOptions>()
            .Configure<IStore>((options, store) => options.XmlRepository = new StoreXmlRepository(store, $"data-protection/{{{name}}}/"));
        return builder;
    }
}
