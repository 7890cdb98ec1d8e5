using System.Reflection;
using Vectron.PlacementDriver.Cli;
using Vectron.PlacementDriver.Compatibility.Tests.Data;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>
/// A program written against a release keeps working: everything that it uses still exists and has the same meaning.
/// </summary>
public sealed class SurfaceTests
{
    // The full names of public types that Domain or Replication has gained since the newest release, each with a
    // comment that says why it cannot be internal.
    private static readonly string[] AllowedNewPublicTypes =
    [
        // The server puts it into the answer of PlanMoves.
        "Vectron.PlacementDriver.Domain.Answers.Imbalance",

        // It is a member of a command that the server proposes.
        "Vectron.PlacementDriver.Domain.Collections.NamedRules",

        // The server proposes this command.
        "Vectron.PlacementDriver.Domain.Workers.Lifecycle.DeclareDiskSound",
    ];

    [Fact]
    public void ReleasedProtocol_IsStillSupported() =>
        SurfaceFile.AssertBackwardCompatible("protocol", ProtocolSurface.Describe());

    [Fact]
    public void ReleasedProjects_KeepTheirPublicApi() =>
        SurfaceFile.AssertBackwardCompatible("packages", PackageSurface.Describe());

    // These projects are no packages, yet a public type in them is promised for good once it is released.
    [Theory]
    [InlineData("Vectron.PlacementDriver.Domain")]
    [InlineData("Vectron.PlacementDriver.Replication")]
    public void InternalProjects_HaveNoNewPublicTypes(string project)
    {
        // The surface of a release that is being recorded may not be written yet.
        if (GoldenFiles.IsRecording)
        {
            return;
        }

        var released = GoldenFiles.ReadText(Release.Newest.GetGoldenFilePath("surface/packages.txt"));
        var releasedLines = released.Split('\r', '\n').ToHashSet(StringComparer.Ordinal);

        var newTypes = Assembly.Load(project).GetExportedTypes()
            .Select(type => type.FullName)
            .Where(name => !releasedLines.Contains($"type {name}: in {project}"));

        newTypes.Except(AllowedNewPublicTypes).Should().BeEmpty(
            $"a new type must be internal, unless {nameof(AllowedNewPublicTypes)} names it");
    }

    [Fact]
    public void ReleasedNodeSettings_AreStillRead() =>
        SurfaceFile.AssertBackwardCompatible("node-settings", [.. SettingsSurface.DescribeNodeSettings(), .. SettingsSurface.DescribeAppSettingsFile()]);

    [Fact]
    public void ReleasedClusterSettings_KeepBoundsAndDefaults() =>
        SurfaceFile.AssertBackwardCompatible("cluster-settings", SettingsSurface.DescribeClusterSettings());

    [Fact]
    public void ReleasedCommands_AreStillAccepted() =>
        SurfaceFile.AssertBackwardCompatible(
            "commands", [.. CommandLineSurface.Describe(), .. WorkerCheckSurface.DescribeCommandLine()]);

    [Fact]
    public void ReleasedReports_KeepTheirProperties() =>
        SurfaceFile.AssertBackwardCompatible(
            "reports", [.. ReportSurface.Describe(), .. WorkerCheckSurface.DescribeReport()]);

    [Fact]
    public void ReleasedCommandRuns_KeepTheirExitCodesAndJson() =>
        SurfaceFile.AssertBackwardCompatible("command-runs", CommandOutputSurface.Describe());

    [Fact]
    public void ReleasedExitCodes_KeepTheirMeaning() => SurfaceFile.AssertBackwardCompatible("exit-codes", [
        .. Enum.GetValues<ExitCode>().Select(code => ($"vectron-pd {(int)code}", code.ToString())),
        .. Enum.GetValues<ServerExitCode>().Select(code => ($"vectron-placementdriver {(int)code}", code.ToString())),
        .. WorkerCheckSurface.DescribeExitCodes(),
    ]);

    [Fact]
    public void ReleasedLogEvents_KeepTheirIds() =>
        SurfaceFile.AssertBackwardCompatible("log-events", ServerSurface.DescribeLogEvents());

    [Fact]
    public async Task ReleasedHttpPaths_AreStillServed()
    {
        var state = await ReleasedData.ReadStateAsync(Release.Newest, ReleasedData.Backup);
        var time = new FixedTimeProvider(state.ClockUnixMs);
        var replication = new InMemoryReplicationHost(time);
        replication.Restore(state);
        replication.UpdateStatus(status => status with { Role = RaftRole.Follower });
        await using var server = await RunningServer.StartAsync(replication, time);

        SurfaceFile.AssertBackwardCompatible("http", [.. ServerSurface.DescribePaths(server), .. await ServerSurface.DescribeStateAsync(server)]);
    }
}
