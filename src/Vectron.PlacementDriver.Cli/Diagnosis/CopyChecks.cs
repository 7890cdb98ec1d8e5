using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>Copies that lack vectors or might, and the setting that hides them.</summary>
internal static class CopyChecks
{
    /// <summary>The setting that makes all replicas count as complete.</summary>
    public const string TrustSetting = "trust_replicas";

    /// <summary>What that setting risks.</summary>
    public const string TrustWarning =
        "trust_replicas=1 can lose data: the driver sends searches to replicas that may be empty, and gives up complete copies for them";

    /// <summary>Checks the copies.</summary>
    public static IEnumerable<Finding> Run(GetSchedulingResponse scheduling, ClusterPicture picture)
    {
        if (scheduling.MarkedCopies.Length > 0)
        {
            yield return new Finding(
                Severity.Error, "copies-marked", scheduling.MarkedCopies, "refill the worker as docs/vectron-workers.md describes, then run worker confirm ID");
        }

        if (scheduling.DoubtfulCopies.Length > 0)
        {
            yield return new Finding(
                Severity.Warning,
                "copies",
                scheduling.DoubtfulCopies,
                "present copies: scrub COLLECTION, then worker confirm ID; new ones: use workers that announce full_snapshots");
        }

        if (picture.Settings.GetValueOrDefault(TrustSetting) == 1)
        {
            yield return new Finding(
                Severity.Warning, "trust-replicas", TrustWarning, "run settings set trust_replicas=0, then scrub COLLECTION and worker confirm ID");
        }
    }
}
