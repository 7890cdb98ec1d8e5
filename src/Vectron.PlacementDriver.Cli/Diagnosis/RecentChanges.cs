using System.Collections.Immutable;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>The changes of the last hour. Most outages follow a change, but these are no findings.</summary>
/// <param name="NowUnixMs">The end of that hour.</param>
/// <param name="Entries">The changes, newest first.</param>
/// <param name="Gap">Why changes may be missing; null if the history covers the hour.</param>
internal sealed record RecentChanges(long NowUnixMs, ImmutableArray<RecentChange> Entries, string? Gap)
{
    private const long HourMs = 3_600_000;
    private const int MaxLines = 5;
    private const int MaxNamed = 5;

    // The default of history_kept.
    private const int MaxEntries = 10_000;

    /// <summary>Reads both histories. If that fails, the result says so.</summary>
    public static async Task<RecentChanges> ReadAsync(
        Session session, GetClusterStatusResponse status, CancellationToken cancellationToken)
    {
        var nowUnixMs = GetNowUnixMs(status, TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds());

        // Without a leader, only a local read is answered.
        var isUnavailable = status.Health.Status == ClusterVerdict.Unavailable;
        var call = isUnavailable ? new PlacementCallOptions { Consistency = Consistency.Local } : null;
        var request = new GetHistoryRequest
        {
            OnlyChanges = true,
            SinceUnixMs = Math.Max(0, nowUnixMs - HourMs),
            Limit = MaxEntries,
        };
        try
        {
            var history = await session.Admin.GetHistoryAsync(request, call, cancellationToken);
            var settings = await session.Admin.GetSettingsHistoryAsync(call, cancellationToken);
            return Of(history.Value, settings.Value, nowUnixMs);
        }
        catch (PlacementDriverException failure)
        {
            return new RecentChanges(nowUnixMs, Entries: [], $"the history could not be read: {failure.Message}");
        }
    }

    /// <summary>Prefers the cluster's clock, but that stands still without a leader or without heartbeats.</summary>
    public static long GetNowUnixMs(GetClusterStatusResponse status, long localUnixMs)
    {
        var isClockRunning = status.Health.Status != ClusterVerdict.Unavailable && status.Counts.HealthyWorkers > 0;
        return isClockRunning ? status.ClockUnixMs : Math.Max(status.ClockUnixMs, localUnixMs);
    }

    /// <summary>Merges both histories.</summary>
    public static RecentChanges Of(GetHistoryResponse history, GetSettingsHistoryResponse settings, long nowUnixMs)
    {
        // The settings' own history has each setting apart.
        var changes = history.Entries.Where(entry => entry.ChangeKind.Length > 0 && entry.Subject != "settings")
            .Select(RecentChange.Of).Reverse()
            .Concat(settings.Revisions.SelectMany(revision => revision.Changes, RecentChange.Of))
            .Where(change => change.UnixMs >= nowUnixMs - HourMs)
            .OrderByDescending(change => (change.UnixMs, change.Revision));
        return new RecentChanges(nowUnixMs, [.. changes], FindGap(history, settings, nowUnixMs));
    }

    /// <summary>Returns at most five lines: one for each kind of change, and one about what they leave out.</summary>
    public string[] Describe()
    {
        var kinds = Entries.GroupBy(change => change.Kind, (_, alike) => alike.ToArray()).ToArray();
        if (Gap is null && kinds.Length <= MaxLines)
        {
            return kinds.Length == 0 ? ["none in the last hour"] : Array.ConvertAll(kinds, DescribeKind);
        }

        var shown = kinds.Take(MaxLines - 1).ToArray();
        var hidden = string.Join(", ", kinds.Skip(shown.Length).Select(alike => alike[0].Kind));
        string?[] notes =
        [
            kinds.Length == 0 ? "none seen" : null,
            hidden.Length > 0 ? $"earlier: {hidden}, which -o json lists" : null,
            Gap,
        ];
        return [.. shown.Select(DescribeKind), string.Join("; ", notes.OfType<string>())];
    }

    private static string? FindGap(GetHistoryResponse history, GetSettingsHistoryResponse settings, long nowUnixMs)
    {
        if (!history.ChangeKindsKnown)
        {
            return "some may be missing because of an older version: see 'vectron-pd history'";
        }

        // The state does not record whether entries were dropped, so a new cluster has a gap too.
        var eventsBeginUnixMs = history.More ? history.Entries[0].UnixMs : history.OldestUnixMs;
        var settingsBeginUnixMs = settings.Full ? settings.Revisions[0].UnixMs : 0;
        var coveredMs = nowUnixMs - Math.Max(eventsBeginUnixMs, settingsBeginUnixMs);
        return coveredMs < HourMs ? $"the history begins {FormatAge(coveredMs)}" : null;
    }

    private static string FormatAge(long ageMs) =>
        ageMs < 1_000 ? "just now" : $"{Display.FormatAge(TimeSpan.FromMilliseconds(ageMs))} ago";

    private string DescribeKind(RecentChange[] alike)
    {
        var newest = alike[0];
        var author = newest.By.Length > 0 ? $" by {newest.By}" : "";
        var line = $"{FormatAge(NowUnixMs - newest.UnixMs)}{author}: {newest.Text}";
        if (alike.Length == 1)
        {
            return line;
        }

        var others = alike.Select(change => change.Subject).Except([newest.Subject]).ToArray();
        if (others.Length == 0)
        {
            return $"{line} ({alike.Length} times)";
        }

        var unnamed = others.Length > MaxNamed ? $" and {others.Length - MaxNamed} more, which -o json lists" : "";
        return $"{line} (also {string.Join(", ", others.Take(MaxNamed))}{unnamed})";
    }
}
