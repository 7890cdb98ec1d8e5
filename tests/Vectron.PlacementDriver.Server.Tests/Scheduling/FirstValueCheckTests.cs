using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.Server.Tests.Settings;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class FirstValueCheckTests
{
    private readonly InMemoryReplicationHost replication = new(TimeProvider.System);
    private readonly RecordingLogger<FirstValueCheck> logger = new();

    [Fact]
    public async Task Start_WithAChangedFactor_WarnsAndKeepsTheSetting()
    {
        InitializeWithOneReplica();
        var given = TestSettingsReader.Read(environment: "VECTRON_PD_REPLICATION_FACTOR=3").Options;

        await using var server = await RunningServer.StartAsync(
            replication,
            TimeProvider.System,
            mapPeerEndpoints: null,
            options => options with { Seed = given.Seed, GivenFirstValues = given.GivenFirstValues },
            services => services.AddSingleton<ILogger<FirstValueCheck>>(logger));
        await server.Services.GetServices<IHostedService>().OfType<FirstValueCheck>().Single().ExecuteTask!;

        logger.Lines.Should().Equal((
            LogLevel.Warning,
            "VECTRON_PD_REPLICATION_FACTOR = 3 is ignored, because it applies only to a new cluster. "
            + "This cluster uses 1. To change that, run 'vectron-pd settings set replication_factor=3'"));
        replication.Current.Settings.ReplicationFactor.Should().Be(1);
    }

    [Theory]
    [InlineData("VECTRON_REPLICATION_FACTOR", "3", "replication_factor=3")]
    [InlineData("VECTRON_DEFAULT_SHARDS", "8", "shards_per_collection=8")]
    [InlineData("VECTRON_PD_UNHEALTHY_AFTER", "9s", "unhealthy_after_ms=9000")]
    [InlineData("VECTRON_PD_DOWN_AFTER", "1m", "down_after_ms=60000")]
    [InlineData("VECTRON_PD_FORGOTTEN_AFTER", "1h", "forgotten_after_ms=3600000")]
    [InlineData("VECTRON_PD_MAX_WORKERS", "7", "max_workers=7")]
    [InlineData("VECTRON_PD_MAX_COLLECTIONS", "7", "max_collections=7")]
    [InlineData("VECTRON_PD_MAX_SHARDS", "70", "max_shards=70")]
    public async Task Compare_DifferentValue_NamesItsSourceAndTheCommand(string name, string value, string assignment)
    {
        InitializeWithOneReplica();

        await CompareAsync($"{name}={value}");

        logger.Lines.Should().ContainSingle().Which.Message.Should().Match($"{name} = *settings set {assignment}'");
    }

    [Theory]
    [InlineData("")]
    [InlineData("VECTRON_PD_REPLICATION_FACTOR=1 VECTRON_REPLICATION_FACTOR=5")]
    [InlineData("VECTRON_REPLICATION_FACTOR=2")]
    [InlineData("VECTRON_PD_DOWN_AFTER=600s")]
    public async Task Compare_DefaultEqualOrInvalidValue_DoesNotWarn(string environment)
    {
        InitializeWithOneReplica();

        (await CompareAsync(environment)).Should().BeTrue();

        logger.Lines.Should().BeEmpty();
    }

    [Fact]
    public async Task Compare_BeforeTheClusterExists_Waits()
    {
        (await CompareAsync("VECTRON_PD_MAX_WORKERS=7")).Should().BeFalse();

        logger.Lines.Should().BeEmpty();
    }

    [Fact]
    public async Task Compare_WhileTheNodeCatchesUp_UsesTheCurrentSetting()
    {
        InitializeWithOneReplica();
        replication.Pause();

        var comparison = CompareAsync("VECTRON_PD_REPLICATION_FACTOR=3");
        replication.Apply(new UpdateSettings([new SettingValue("replication_factor", 3)], "anna"));
        replication.Resume();

        (await comparison).Should().BeTrue();
        logger.Lines.Should().BeEmpty();
    }

    [Fact]
    public void FindGiven_KnowsEverySettingThatAppliesOnlyToANewCluster()
    {
        var settings = NodeSettings.All
            .Where(setting => setting.Description.Contains("only to a new cluster", StringComparison.Ordinal))
            .ToArray();
        var flags = string.Join(' ', settings.Select(setting => $"-{setting.Flag}={setting.Default}"));

        TestSettingsReader.Read(flags).Options.GivenFirstValues.Should().NotBeEmpty().And.HaveSameCount(settings);
    }

    private void InitializeWithOneReplica() => replication.Apply(new InitializeCluster(
        new ClusterIdentity(1, new string('a', 32)), ClusterSettings.Default with { ReplicationFactor = 1 }));

    private async Task<bool> CompareAsync(string environment)
    {
        var options = TestSettingsReader.Read(environment: environment).Options;
        using var check = new FirstValueCheck(replication, options, TimeProvider.System, logger);
        return await check.TryCompareAsync(CancellationToken.None);
    }
}
