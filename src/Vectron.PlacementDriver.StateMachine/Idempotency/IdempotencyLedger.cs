using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Idempotency;

/// <summary>
/// Maps the idempotency keys of recent writes to their outcomes. The age and number of entries are limited. Immutable.
/// </summary>
public sealed record IdempotencyLedger
{
    /// <summary>An empty ledger.</summary>
    public static IdempotencyLedger Empty { get; } = new();

    /// <summary>The outcome for each key. The keys are sorted by ordinal comparison.</summary>
    public ImmutableSortedDictionary<string, IdempotencyRecord> ByKey { get; init; } =
        ImmutableSortedDictionary.Create<string, IdempotencyRecord>(StringComparer.Ordinal);

    /// <summary>Keys in order of their first use, oldest first.</summary>
    public ImmutableQueue<string> KeysOldestFirst { get; init; } = [];
}
