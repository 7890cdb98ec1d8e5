using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Domain;

/// <summary>Outcomes of recent writes by idempotency key, bounded in age and number. Immutable.</summary>
public sealed record IdempotencyLedger
{
    /// <summary>An empty ledger.</summary>
    public static IdempotencyLedger Empty { get; } = new();

    /// <summary>Outcomes by key, in ordinal order.</summary>
    public ImmutableSortedDictionary<string, IdempotencyRecord> ByKey { get; init; } =
        ImmutableSortedDictionary.Create<string, IdempotencyRecord>(StringComparer.Ordinal);

    /// <summary>Keys in order of their first use, oldest first.</summary>
    public ImmutableQueue<string> KeysOldestFirst { get; init; } = [];
}
