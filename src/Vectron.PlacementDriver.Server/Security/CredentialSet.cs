namespace Vectron.PlacementDriver.Server.Security;

/// <summary>One version of the certificate and the authorities. Connections keep it, so it has no tokens.</summary>
internal sealed class CredentialSet(TlsMaterial tls)
{
    private readonly TaskCompletionSource superseded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The node's certificate and the trusted certificate authorities.</summary>
    public TlsMaterial Tls { get; } = tls;

    /// <summary>The node's advertised host, if the certificate does not name it; otherwise null.</summary>
    public string? MissingHost { get; init; }

    /// <summary>Completes when newer credentials replace this set.</summary>
    public Task Superseded => superseded.Task;

    /// <summary>Marks these credentials as replaced.</summary>
    public void MarkSuperseded() => superseded.TrySetResult();
}
