namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>A model of a shard that gets only inserts. Its scrubs and confirmations use the real vote.</summary>
/// <param name="Vectors">A reading of each vector, oldest first and separated by spaces, such as "1-- 111".</param>
/// <param name="Voters">For each replica, <c>e</c> if there is evidence against it, and otherwise <c>o</c>.</param>
internal sealed record InsertOnlyShard(string Vectors, string Voters)
{
    // With three vectors, a copy can lack one and still hold most of the sample.
    private const int MaxVectors = 3;

    private static readonly string[] Majorities = ["111", "-11", "1-1", "11-"];

    // The former driver may have added replicas after the first insert. The import records those as late.
    private static readonly InsertOnlyShard[] NewOrImported =
        [new("", "ooo"), new("11-", "ooe"), new("1--", "oee"), new("1--", "eee")];

    public static int[] Replicas { get; } = [0, 1, 2];

    public string[] Readings => Vectors.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Every state that any number of ordinary events and of the given faults can reach.</summary>
    public static HashSet<InsertOnlyShard> Explore(Func<InsertOnlyShard, IEnumerable<InsertOnlyShard>> faults)
    {
        HashSet<InsertOnlyShard> seen = [.. NewOrImported];
        for (var queue = new Queue<InsertOnlyShard>(seen); queue.TryDequeue(out var shard);)
        {
            foreach (var next in shard.Continue().Concat(faults(shard)).Where(seen.Add))
            {
                queue.Enqueue(next);
            }
        }

        return seen;
    }

    public bool HasEvidence(int replica) => Voters[replica] == 'e';

    public bool ScrubMarksACompleteCopy()
    {
        var complete = Array.FindAll(Replicas, replica => Readings.All(reading => reading[replica] != '-'));
        return complete.Any(replica => IsBlamed(ShardVoteTests.Vote(Voters, Readings).Findings[replica]));
    }

    /// <summary>Stops a worker before it has flushed its last insert. No heartbeat shows that.</summary>
    public InsertOnlyShard LoseLastInsert(int replica)
    {
        var readings = Readings;
        var last = Array.FindLastIndex(readings, reading => reading[replica] != '-');
        return WithReadings(readings.Select((reading, i) => i == last ? Set(reading, replica, '-') : reading));
    }

    public InsertOnlyShard Refill(int target, int donor) =>
        WithReadings(Readings.Select(reading => Set(reading, target, reading[donor])));

    private static bool IsBlamed(CopyFindings findings) => findings.Missing.Count + findings.Stale.Count > 0;

    private static string Set(string text, int position, char value) =>
        $"{text[..position]}{value}{text[(position + 1)..]}";

    private List<InsertOnlyShard> Continue()
    {
        var next = new List<InsertOnlyShard>();
        if (Readings.Length < MaxVectors)
        {
            next.AddRange(Majorities.Select(receivers => WithReadings([.. Readings, receivers])));
        }

        foreach (var (replica, findings) in ShardVoteTests.Vote(Voters, Readings).Findings.Index())
        {
            // The copy gets a gap or a mark. Then it may be replaced by an empty one, or refilled from any donor.
            var distrusted = this with { Voters = Set(Voters, replica, 'e') };
            next.Add(distrusted);
            next.Add(distrusted.WithReadings(Readings.Select(reading => Set(reading, replica, '-'))));
            next.AddRange(Replicas.Select(donor => distrusted.Refill(replica, donor)));

            var canBeConfirmed = !IsBlamed(findings) && findings.Differing.Count == 0;
            if (canBeConfirmed)
            {
                next.Add(this with { Voters = Set(Voters, replica, 'o') });
            }
        }

        return next;
    }

    private InsertOnlyShard WithReadings(IEnumerable<string> readings) =>
        this with { Vectors = string.Join(' ', readings) };
}
