namespace Vectron.PlacementDriver.Server.Security;

/// <summary>An open connection or a long call, which must end when its credential is revoked.</summary>
/// <param name="owner">The call's credential, or the certificate of the connection; null if it has none.</param>
/// <param name="onEnded">Is called by <see cref="Dispose"/>.</param>
internal sealed class CredentialUse(Credential? owner, Action<CredentialUse> onEnded) : IDisposable
{
    private readonly TaskCompletionSource revoked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Credential? firstToken;
    private volatile bool isShared;

    /// <summary>
    /// Whose use this is. A connection without a certificate belongs to its token, unless it has carried several, as a
    /// proxy's may. Closing that one could fail the calls of others.
    /// </summary>
    public Credential? Owner => owner ?? (isShared ? null : Volatile.Read(ref firstToken));

    /// <summary>Completes when the owner is revoked.</summary>
    public Task Revoked => revoked.Task;

    /// <summary>Notes the credential of a call on this connection.</summary>
    public void NoteCall(Credential credential)
    {
        if (owner is not null)
        {
            return;
        }

        var first = Interlocked.CompareExchange(ref firstToken, credential, comparand: null);
        if (first is not null && first != credential)
        {
            isShared = true;
        }
    }

    public void MarkRevoked() => revoked.TrySetResult();

    /// <inheritdoc/>
    public void Dispose() => onEnded(this);
}
