using System.Globalization;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Builds and parses the names of the backups that one node takes of one cluster, such as
/// <c>20260131T120000Z-cluster-1-UID-node-2-index-500.jsonl</c>.
/// </summary>
internal sealed partial class BackupFileNames(ClusterIdentity cluster, ulong nodeId)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss'Z'";
    private const string UnfinishedSuffix = ".unfinished";
    private const string ExtraSuffix = ".extra.jsonl";

    /// <summary>The name of a backup while it is written.</summary>
    public string TemporaryName => $".{Owner}{UnfinishedSuffix}";

    private string Owner =>
        string.Create(CultureInfo.InvariantCulture, $"cluster-{cluster.Number}-{cluster.Uid}-node-{nodeId}");

    /// <summary>Whether a file is an extra backup, which is taken between the scheduled ones.</summary>
    public static bool IsExtra(string file) => file.EndsWith(ExtraSuffix, StringComparison.Ordinal);

    /// <summary>Returns the name of a finished backup.</summary>
    public string GetName(DateTimeOffset now, long appliedIndex, BackupKind kind)
    {
        var time = now.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);
        var index = appliedIndex.ToString(CultureInfo.InvariantCulture);
        var suffix = kind == BackupKind.Extra ? ExtraSuffix : ".jsonl";
        return $"{time}-{Owner}-index-{index}{suffix}";
    }

    /// <summary>Reads the time and log index from a file's name; null if it is not one of these names.</summary>
    public (DateTimeOffset Time, long Index)? Parse(string file)
    {
        var match = FileNameRegex().Match(Path.GetFileName(file));
        if (match.Groups["owner"].Value != Owner)
        {
            return null;
        }

        var culture = CultureInfo.InvariantCulture;
        var hasTime = DateTimeOffset.TryParseExact(
            match.Groups["time"].Value, TimeFormat, culture, DateTimeStyles.AssumeUniversal, out var time);
        var hasIndex = long.TryParse(match.Groups["index"].Value, culture, out var index);
        return hasTime && hasIndex ? (time, index) : null;
    }

    [GeneratedRegex(@"^(?<time>[0-9T]+Z)-(?<owner>.+)-index-(?<index>[0-9]+)(\.extra)?\.jsonl\z")]
    private static partial Regex FileNameRegex();
}
