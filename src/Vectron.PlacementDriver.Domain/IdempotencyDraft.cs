using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Settings;

namespace Vectron.PlacementDriver.Domain;

/// <summary>The ledger of idempotency keys while the commands of one log entry are applied.</summary>
/// <remarks>
/// Rejections are stored too. A caller that lost the first response must get the same response on a retry, even if the
/// write would succeed by now. A new attempt needs a new key.
/// </remarks>
internal sealed class IdempotencyDraft(IdempotencyLedger start)
{
    private readonly ImmutableSortedDictionary<string, IdempotencyRecord>.Builder byKey = start.ByKey.ToBuilder();
    private ImmutableQueue<string> inOrder = start.InOrder;

    /// <summary>The outcome of the first write under a key; null for a new key.</summary>
    public CommandOutcome? FindOutcome(IdempotencyKey key) => byKey.TryGetValue(key.Value, out var first)
        ? first.RequestDigest == key.RequestDigest
            ? first.Outcome
            : CommandOutcome.Rejected(
                RejectionReason.InvalidArgument,
                $"idempotency-key '{key.Value}' was used for another request: a new request needs a new key")
        : null;

    /// <summary>Stores the outcome of a key's first write, and drops the oldest keys beyond the limit.</summary>
    public void Remember(IdempotencyKey key, CommandOutcome outcome, long unixMs, ClusterSettings settings)
    {
        while (byKey.Count >= settings.IdempotencyKeptKeys)
        {
            ForgetOldest();
        }

        byKey.Add(key.Value, new IdempotencyRecord(key.RequestDigest, outcome, unixMs));
        inOrder = inOrder.Enqueue(key.Value);
    }

    /// <summary>Drops expired keys.</summary>
    public void Expire(long unixMs, ClusterSettings settings)
    {
        while (!inOrder.IsEmpty && unixMs - byKey[inOrder.Peek()].UnixMs >= settings.IdempotencyKeptMs)
        {
            ForgetOldest();
        }
    }

    public IdempotencyLedger ToLedger() => new() { ByKey = byKey.ToImmutable(), InOrder = inOrder };

    private void ForgetOldest()
    {
        inOrder = inOrder.Dequeue(out var oldest);
        byKey.Remove(oldest);
    }
}
