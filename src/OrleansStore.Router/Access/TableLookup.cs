namespace OrleansStore.Service.Access;

/// <summary>How the <see cref="Authenticator"/> treats a credential that its table does not have.</summary>
internal enum TableLookup
{
    /// <summary>It waits for a refresh, so a credential that another datacenter has just created works at once.</summary>
    Wait = 1,

    /// <summary>It requests a refresh and refuses the credential. This is for clients that have sent many bad credentials.</summary>
    NoWait = 2,
}
