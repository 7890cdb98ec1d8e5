namespace Vectron.PlacementDriver.Planning.Histories;

/// <summary>When each collection's last outage ended, so that the next is not dated back into it.</summary>
internal sealed class LastOutageEnds
{
    private readonly SortedDictionary<string, long> byName = new(StringComparer.Ordinal);

    // An entry whose names were dropped may have concerned any collection.
    private readonly long namelessUnixMs;

    public LastOutageEnds(PlacementSnapshot state)
    {
        foreach (var entry in state.LastingHistory.Entries.Where(EventText.EndsOutage))
        {
            namelessUnixMs = entry.Outages is null ? entry.UnixMs : namelessUnixMs;
            foreach (var outage in entry.Outages ?? [])
            {
                byName[outage.Name] = entry.UnixMs;
            }
        }
    }

    /// <summary>Returns 0 if the history has no such end.</summary>
    public long Of(string collection) => Math.Max(namelessUnixMs, byName.GetValueOrDefault(collection));
}
