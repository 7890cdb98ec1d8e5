using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Shared.Health;

/// <summary>The checkers of the driver's own nodes. They read what the nodes report, which is not part of the replicated state.</summary>
internal static class NodeCheckerList
{
    // Most urgent first. Names never change, because scripts and alerts match them.
    private static readonly (string Name, Func<GetClusterStatusResponse, IEnumerable<HealthFinding>> Check)[] All =
    [
        (SecondCluster.Name, SecondCluster.Check),
        ("leader", AvailabilityCheckers.CheckLeader),
        ("node-down", status => AvailabilityCheckers.CheckAnswers(status, NodeProblem.Silent)),
        ("node-directory", status => AvailabilityCheckers.CheckAnswers(status, NodeProblem.OtherDirectory)),
        ("certificate", CheckCertificates),
        (RefusedClientChecker.Name, RefusedClientChecker.Check),
        ("worker-unknown", RefusedClientChecker.CheckUnknownDisks),
        ("node-waiting", AvailabilityCheckers.CheckServing),
        ("node-redundancy", AvailabilityCheckers.CheckRedundancy),
        ("node-count", AvailabilityCheckers.CheckNodeCount),
        ("node-overloaded", MachineCheckers.CheckLoad),
        ("lag", AvailabilityCheckers.CheckLag),
        ("clock", MachineCheckers.CheckClocks),
        ("disk", MachineCheckers.CheckDiskSpace),
        ("disk-slow", MachineCheckers.CheckDiskSpeed),
        ("noticed", MachineCheckers.CheckNotices),
        (AddressCheckers.Name, AddressCheckers.CheckNodes),
        ("version", VersionCheckers.CheckVersions),
        ("feature-level", VersionCheckers.CheckFeatureLevel),
    ];

    /// <summary>The names of all checks.</summary>
    public static ImmutableArray<string> CheckNames { get; } = [.. All.Select(checker => checker.Name)];

    /// <summary>Runs all checkers.</summary>
    public static IEnumerable<HealthFinding> Run(GetClusterStatusResponse status) =>
        All.SelectMany(checker => Findings.OfCheck(checker.Name, checker.Check(status)));

    private static IEnumerable<HealthFinding> CheckCertificates(GetClusterStatusResponse status) =>
    [
        .. AvailabilityCheckers.CheckAnswers(status, NodeProblem.Certificate),
        .. MachineCheckers.CheckCertificates(status),
        .. MachineCheckers.CheckCertificateHosts(status),
        .. ClientCertificateChecker.Check(status),
    ];
}
