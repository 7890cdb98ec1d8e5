using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Access;

/// <summary>Searches and extends a list of revocations, which is sorted by name, and null while it is empty.</summary>
public static class RevocationList
{
    /// <summary>The most names that can be revoked. An admitted name keeps its entry.</summary>
    internal const int MaxNames = 30_000;

    /// <summary>Holds the longest role and the longest name.</summary>
    internal const int MaxNameBytes = 300;

    private const int MaxNamesOfLevel12 = 1_000;

    private static readonly Comparer<Revocation> ByName =
        Comparer<Revocation>.Create((left, right) => string.CompareOrdinal(left.Name, right.Name));

    /// <summary>Finds the entry with exactly this name; null if there is none.</summary>
    public static Revocation? Find(ImmutableArray<Revocation>? list, string name)
    {
        var entries = list ?? [];
        var index = entries.BinarySearch(new Revocation(name, IssuedUpToUnixMs: 0, RevokedUnixMs: 0), ByName);
        return index >= 0 ? entries[index] : null;
    }

    /// <summary>Whether another cluster's entry would change this list.</summary>
    public static bool IsNews(ImmutableArray<Revocation>? list, Revocation entry) =>
        Find(list, entry.Name) is not { } known || known.Join(entry) with { BackupFile = known.BackupFile } != known;

    /// <summary>The most names that can be revoked at a feature level.</summary>
    internal static int GetLimit(int level) => level >= Level13.LastingRevocations ? MaxNames : MaxNamesOfLevel12;

    /// <summary>Adds an entry, or replaces the one with its name.</summary>
    internal static ImmutableArray<Revocation> Put(ImmutableArray<Revocation>? list, Revocation entry)
    {
        var entries = list ?? [];
        var index = entries.BinarySearch(entry, ByName);
        return index >= 0 ? entries.SetItem(index, entry) : entries.Insert(~index, entry);
    }

    /// <summary>Joins two lists. It keeps every name, even beyond the limit.</summary>
    internal static ImmutableArray<Revocation>? Merge(
        ImmutableArray<Revocation>? first, ImmutableArray<Revocation>? second)
    {
        if (first is null || second is null)
        {
            return first ?? second;
        }

        return first.Value.Concat(second.Value)
            .GroupBy(entry => entry.Name, StringComparer.Ordinal)
            .Select(entries => entries.Aggregate((joined, entry) => joined.Join(entry)))
            .Order(ByName)
            .ToImmutableArray();
    }
}
