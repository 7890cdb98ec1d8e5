using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.StateMachine.Idempotency;

/// <summary>A mutable copy of the idempotency ledger, used while one log entry is being applied.</summary>
/// <remarks>
/// Rejections are stored too. A caller that lost the first response must get the same response on a retry, even if the
/// write would succeed by now. To have the write evaluated again, the caller must use a new key.
/// </remarks>
internal sealed class IdempotencyDraft(IdempotencyLedger initialLedger)
{
    // Both collections always hold the same keys.
    private readonly ImmutableSortedDictionary<string, IdempotencyRecord>.Builder recordsByKey =
        initialLedger.ByKey.ToBuilder();

    private ImmutableQueue<string> keysOldestFirst = initialLedger.KeysOldestFirst;

    /// <summary>
    /// Returns the outcome of the first write that used a key, or null if the key is new. Returns a rejection if the
    /// key was used for a different request.
    /// </summary>
    public CommandOutcome? FindOutcome(IdempotencyKey key)
    {
        if (!recordsByKey.TryGetValue(key.Value, out var firstWrite))
        {
            return null;
        }

        if (firstWrite.RequestDigest == key.RequestDigest)
        {
            return firstWrite.Outcome;
        }

        return CommandOutcome.Rejected(
            RejectionReason.InvalidArgument,
            $"idempotency-key '{key.Value}' was used for another request: a new request needs a new key");
    }

    /// <summary>Stores the outcome of a key's first write, and drops the oldest keys beyond the limit.</summary>
    public void Add(IdempotencyKey key, CommandOutcome outcome, long unixMs, ClusterSettings settings)
    {
        while (recordsByKey.Count >= settings.IdempotencyKeptKeys)
        {
            RemoveOldest();
        }

        recordsByKey.Add(key.Value, new IdempotencyRecord(key.RequestDigest, outcome, unixMs));
        keysOldestFirst = keysOldestFirst.Enqueue(key.Value);
    }

    /// <summary>Drops expired keys.</summary>
    public void RemoveExpired(long unixMs, ClusterSettings settings)
    {
        while (!keysOldestFirst.IsEmpty)
        {
            var oldest = recordsByKey[keysOldestFirst.Peek()];
            var ageMs = unixMs - oldest.UnixMs;
            if (ageMs < settings.IdempotencyKeptMs)
            {
                return;
            }

            RemoveOldest();
        }
    }

    /// <summary>Returns the ledger with the changes. Every change replaces the queue of keys.</summary>
    public IdempotencyLedger ToLedger() => ReferenceEquals(keysOldestFirst, initialLedger.KeysOldestFirst)
        ? initialLedger
        : initialLedger with { ByKey = recordsByKey.ToImmutable(), KeysOldestFirst = keysOldestFirst };

    private void RemoveOldest()
    {
        keysOldestFirst = keysOldestFirst.Dequeue(out var oldest);
        recordsByKey.Remove(oldest);
    }
}
