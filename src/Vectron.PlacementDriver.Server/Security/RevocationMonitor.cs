using System.Collections.Concurrent;
using System.Collections.Immutable;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Security;

/// <summary>
/// Follows the revocations in this node's state and its list of tokens, and tells the connections and calls whose
/// credentials have gone that they end.
/// </summary>
internal sealed class RevocationMonitor
{
    private readonly ConcurrentDictionary<CredentialUse, bool> uses = [];
    private readonly Credentials credentials;
    private volatile PlacementSnapshot state = PlacementSnapshot.Empty;

    public RevocationMonitor(IReplicationHost replication, Credentials credentials)
    {
        this.credentials = credentials;
        credentials.TokensReplaced += MarkRevokedUses;
        replication.Observe((next, _) => Update(next));
    }

    /// <summary>Says why a credential is revoked; null if it is not.</summary>
    public string? DescribeRevocation(Credential credential) => credential.DescribeRevocation(state.Revocations);

    /// <summary>
    /// Tracks a new connection until the result is disposed. If its certificate is already revoked, it stays open, so
    /// that each call can be told why it is refused.
    /// </summary>
    public CredentialUse TrackConnection(Credential? certificate) => Track(certificate);

    /// <summary>Serves a call that may last long, and aborts it when its credential is revoked.</summary>
    public async Task ServeUntilRevokedAsync(HttpContext context, Credential credential, RequestDelegate next)
    {
        using var use = Track(credential);

        // The revocation may have arrived since the call was admitted.
        MarkIfRevoked(use, state.Revocations);
        var serving = next(context);
        if (await Task.WhenAny(serving, use.Revoked) != serving)
        {
            context.Abort();
        }

        await serving;
    }

    private void MarkIfRevoked(CredentialUse use, ImmutableArray<Revocation>? revocations)
    {
        if (use.Owner is not { } owner)
        {
            return;
        }

        var isWithdrawn = owner.Token is { } hash && credentials.Tokens.Holders.GetValueOrDefault(hash) != owner.Holder;
        if (isWithdrawn || owner.DescribeRevocation(revocations) is not null)
        {
            use.MarkRevoked();
        }
    }

    private CredentialUse Track(Credential? owner)
    {
        var use = new CredentialUse(owner, ended => uses.TryRemove(ended, out _));
        uses[use] = true;
        return use;
    }

    private void Update(PlacementSnapshot next)
    {
        var hasListChanged = state.Revocations != next.Revocations;
        state = next;
        if (hasListChanged)
        {
            // Thousands of connections must not hold up the log.
            _ = Task.Run(MarkRevokedUses);
        }
    }

    private void MarkRevokedUses()
    {
        var revocations = state.Revocations;
        foreach (var use in uses.Keys)
        {
            MarkIfRevoked(use, revocations);
        }
    }
}
