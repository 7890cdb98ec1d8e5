using Vectron.PlacementDriver.Cli;
using Vectron.PlacementDriver.Compatibility.Tests.Data;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>
/// A program written against the newest release keeps working: what it uses still exists and has the same meaning.
/// </summary>
public sealed class SurfaceTests
{
    [Fact]
    public void ReleasedProtocol_IsStillSupported() =>
        SurfaceFile.AssertBackwardCompatible("protocol", ProtocolSurface.Describe());

    [Fact]
    public void ReleasedPackages_KeepTheirPublicApi() =>
        SurfaceFile.AssertBackwardCompatible("packages", PackageSurface.Describe());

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
