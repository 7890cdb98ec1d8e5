using Vectron.PlacementDriver.Cli;
using Vectron.PlacementDriver.Compatibility.Tests.Data;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Compatibility.Tests.Surface;

/// <summary>
/// A program written against a release keeps working: everything that it uses still exists and means the same.
/// </summary>
public sealed class SurfaceTests
{
    [Fact]
    public void ReleasedProtocol_IsStillSupported() =>
        SurfaceFile.ShouldStillOffer("protocol", ProtocolSurface.Describe());

    [Fact]
    public void ReleasedPackages_KeepTheirPublicApi() =>
        SurfaceFile.ShouldStillOffer("packages", PackageSurface.Describe());

    [Fact]
    public void ReleasedNodeSettings_AreStillRead() =>
        SurfaceFile.ShouldStillOffer("node-settings", [.. SettingsSurface.DescribeNode(), .. SettingsSurface.DescribeShippedFile()]);

    [Fact]
    public void ReleasedClusterSettings_KeepBoundsAndDefaults() =>
        SurfaceFile.ShouldStillOffer("cluster-settings", SettingsSurface.DescribeCluster());

    [Fact]
    public void ReleasedCommands_AreStillAccepted() =>
        SurfaceFile.ShouldStillOffer("commands", CommandLineSurface.Describe());

    [Fact]
    public void ReleasedReports_KeepTheirProperties() =>
        SurfaceFile.ShouldStillOffer("reports", ReportSurface.Describe());

    [Fact]
    public void ReleasedCommandRuns_KeepTheirExitCodesAndJson() =>
        SurfaceFile.ShouldStillOffer("command-runs", CommandOutputSurface.Describe());

    [Fact]
    public void ReleasedExitCodes_KeepTheirMeaning() => SurfaceFile.ShouldStillOffer("exit-codes", [
        .. Enum.GetValues<ExitCode>().Select(code => ($"vectron-pd {(int)code}", code.ToString())),
        .. Enum.GetValues<ServerExitCode>().Select(code => ($"vectron-placementdriver {(int)code}", code.ToString())),
    ]);

    [Fact]
    public void ReleasedLogEvents_KeepTheirIds() =>
        SurfaceFile.ShouldStillOffer("log-events", ServerSurface.DescribeEvents());

    [Fact]
    public async Task ReleasedHttpPaths_AreStillServed()
    {
        var state = await ReleasedData.ReadAsync(Release.Newest, backup: true);
        var time = new FrozenTime(state.ClockUnixMs);
        var replication = new InMemoryReplicationHost(time);
        replication.Restore(state);
        replication.Become(status => status with { Role = RaftRole.Follower });
        await using var server = await RunningServer.StartAsync(replication, time);

        SurfaceFile.ShouldStillOffer("http", [.. ServerSurface.DescribePaths(server), .. await ServerSurface.DescribeStateAsync(server)]);
    }
}
