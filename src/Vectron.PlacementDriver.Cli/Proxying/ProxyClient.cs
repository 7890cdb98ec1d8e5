namespace Vectron.PlacementDriver.Cli.Proxying;

/// <summary>The kind of program that a proxy serves.</summary>
internal enum ProxyClient
{
    /// <summary>Workers and gateways together.</summary>
    Any,

    /// <summary>Workers and rerankers.</summary>
    Worker,

    /// <summary>Gateways.</summary>
    Gateway,
}
