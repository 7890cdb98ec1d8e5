namespace Vectron.PlacementDriver.StateMachine.History;

/// <summary>Bounds the bytes of the collections that all entries about outages name together.</summary>
internal static class OutageNames
{
    /// <summary>Enough for about 40,000 short names.</summary>
    public const long MaxBytes = 8 << 20;

    public static long EstimateBytes(HistoryEntry entry) => entry.Outages?.Sum(each => each.EstimateBytes()) ?? 0;

    /// <summary>Drops the names of the oldest entries until the others fit. The entries themselves stay.</summary>
    public static HistoryLedger Limit(HistoryLedger history)
    {
        var excessBytes = history.Entries.Sum(EstimateBytes) - MaxBytes;
        if (excessBytes <= 0)
        {
            return history;
        }

        var entries = history.Entries.ToArray();
        for (var i = 0; excessBytes > 0; i++)
        {
            if (entries[i].Outages is not null)
            {
                excessBytes -= EstimateBytes(entries[i]);
                entries[i] = entries[i] with { Outages = null };
            }
        }

        return HistoryLedger.Of(entries);
    }
}
