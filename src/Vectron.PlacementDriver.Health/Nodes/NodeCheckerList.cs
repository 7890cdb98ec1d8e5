using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>The checkers of the driver's own nodes. They read what the nodes report, which is not part of the replicated state.</summary>
public static class NodeCheckerList
{
    // Most urgent first.
    private static readonly (CheckDefinition Check, Checker Run)[] All =
    [
        (Checks.SecondCluster, SecondCluster.Check),
        (Checks.Leader, AvailabilityCheckers.CheckLeader),
        (Checks.NodeDown, status => AvailabilityCheckers.CheckAnswers(status, NodeProblem.Silent)),
        (Checks.NodeDirectory, status => AvailabilityCheckers.CheckAnswers(status, NodeProblem.OtherDirectory)),
        (Checks.Certificate, CheckCertificates),
        (Checks.ClientRefused, RefusedClientChecker.Check),
        (Checks.ClientLimited, LimitedClientChecker.Check),
        (Checks.WorkerUnknown, RefusedClientChecker.CheckUnknownDisks),
        (Checks.NodeWaiting, AvailabilityCheckers.CheckServing),
        (Checks.NodeRedundancy, AvailabilityCheckers.CheckRedundancy),
        (Checks.NodeCount, AvailabilityCheckers.CheckNodeCount),
        (Checks.NodeOverloaded, MachineCheckers.CheckLoad),
        (Checks.Lag, AvailabilityCheckers.CheckLag),
        (Checks.Clock, MachineCheckers.CheckClocks),
        (Checks.Disk, MachineCheckers.CheckDiskSpace),
        (Checks.DiskSlow, MachineCheckers.CheckDiskSpeed),
        (Checks.Noticed, MachineCheckers.CheckNotices),
        (Checks.Advertised, AddressCheckers.CheckNodes),
        (Checks.NodeSettings, SetupCheckers.CheckSettings),
        (Checks.BackupFolder, SetupCheckers.CheckBackupFolders),
        (Checks.Version, VersionCheckers.CheckVersions),
        (Checks.FeatureLevel, VersionCheckers.CheckFeatureLevel),
    ];

    private delegate IEnumerable<HealthFinding> Checker(GetClusterStatusResponse status);

    /// <summary>The names of all checks.</summary>
    public static ImmutableArray<string> CheckNames { get; } = [.. All.Select(checker => checker.Check.Name)];

    /// <summary>Runs all checkers.</summary>
    internal static IEnumerable<HealthFinding> Run(GetClusterStatusResponse status) =>
        All.SelectMany(checker => Findings.OfCheck(checker.Check, checker.Run(status)));

    private static IEnumerable<HealthFinding> CheckCertificates(GetClusterStatusResponse status) =>
    [
        .. AvailabilityCheckers.CheckAnswers(status, NodeProblem.Certificate),
        .. MachineCheckers.CheckCertificates(status),
        .. MachineCheckers.CheckCertificateHosts(status),
        .. ClientCertificateChecker.Check(status),
    ];
}
