namespace Vectron.PlacementDriver.Cli.Proxying;

/// <summary>Everything but the nodes that a proxy's configuration depends on.</summary>
/// <param name="ListenAddress">The host:port that clients dial.</param>
internal sealed record ProxyOptions(string ListenAddress)
{
    /// <summary>The user and group that HAProxy switches to; null to stay with those that start it.</summary>
    public string? User { get; init; }

    /// <summary>The kind of program that dials the proxy.</summary>
    public ProxyClient Client { get; init; }

    /// <summary>The files with which the proxy adds TLS; null if it passes connections through unchanged.</summary>
    public ProxyTlsFiles? TlsFiles { get; init; }

    /// <summary>Whether the health checks use TLS.</summary>
    public bool ChecksUseTls { get; init; }
}
