using System.Globalization;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>
/// Writes a finding as the name of its check. "?" makes it a risk. "@1" adds worker 1, "#1" node 1, "$1" shard 1, and
/// "~1" says that worker 1's replicas are missing. The text is also the finding's problem.
/// </summary>
internal static class FindingNotation
{
    public static HealthFinding Parse(string text)
    {
        var parts = text.Split('@', '#', '$', '~');
        var finding = Findings.Create(isError: !parts[0].EndsWith('?'), text, "advice");
        finding.Check = parts[0].TrimEnd('?');
        foreach (var (mark, id) in text.Where("@#$~".Contains).Zip(parts[1..]))
        {
            var ids = mark switch
            {
                '@' => finding.WorkerIds,
                '#' => finding.NodeIds,
                '$' => finding.ShardIds,
                _ => finding.Summary.RelatedWorkerIds,
            };
            ids.Add(ulong.Parse(id, CultureInfo.InvariantCulture));
        }

        return finding;
    }
}
