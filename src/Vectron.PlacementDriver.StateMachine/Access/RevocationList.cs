using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Access;

/// <summary>Searches and extends a list of revocations, which is sorted by name, and null while it is empty.</summary>
public static class RevocationList
{
    /// <summary>The most names that can be revoked. The list is part of one line of a snapshot.</summary>
    internal const int MaxNames = 1_000;

    private static readonly Comparer<Revocation> ByName =
        Comparer<Revocation>.Create((left, right) => string.CompareOrdinal(left.Name, right.Name));

    /// <summary>Finds the entry with exactly this name; null if there is none.</summary>
    public static Revocation? Find(ImmutableArray<Revocation>? list, string name)
    {
        var entries = list ?? [];
        var index = entries.BinarySearch(new Revocation(name, IssuedUpToUnixMs: 0, RevokedUnixMs: 0), ByName);
        return index >= 0 ? entries[index] : null;
    }

    /// <summary>Joins two lists. Of two entries for one name, the one that revokes more is kept.</summary>
    internal static ImmutableArray<Revocation>? Merge(
        ImmutableArray<Revocation>? first, ImmutableArray<Revocation>? second)
    {
        if (first is null || second is null)
        {
            return first ?? second;
        }

        return first.Value.Concat(second.Value)
            .OrderByDescending(entry => entry.IssuedUpToUnixMs)
            .DistinctBy(entry => entry.Name, StringComparer.Ordinal)
            .Order(ByName)
            .ToImmutableArray();
    }
}
