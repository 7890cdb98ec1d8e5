using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Access;

/// <summary>Tests how a tenant-admin and the scrubber share work. The workers use a second, plain listener.</summary>
[Trait("Category", "Long")]
public sealed class NarrowRoleTests : IAsyncLifetime, IAsyncDisposable
{
    private const string TenantAdmin = "tenant-admin-ci.pem";

    private readonly SkippingClock time = new();
    private readonly SecureCli cli = new();
    private LiveWorkersFixture fixture = null!;

    public async Task InitializeAsync()
    {
        fixture = await LiveWorkersFixture.StartInProcessAsync(time: time);
        await cli.StartAsync(fixture.Replication, time);
        await cli.Certs.PrepareAsync("create-tenant-admin ci", "create-scrubber main");
    }

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        await cli.DisposeAsync();
        await fixture.DisposeAsync();
    }

    [Fact]
    public async Task LowerFactor_ByATenantAdmin_WaitsForTheScrubber()
    {
        fixture.Docs.Write(300);
        await fixture.ReportWritesAsync();

        // Removals wait until the workers have run for five minutes.
        await PassHeartbeatsAsync(62);

        var run = await cli.ShouldExitAsync(ExitCode.Done, TenantAdmin, "placement set docs --replication-factor 1 -y");

        $"{run}".Should().ContainAll("left to the scrubber", "the removals need a running scrubber");
        fixture.Replication.Current.Shards.Values.Should().OnlyContain(shard => shard.Scrub == null);
        await cli.ShouldExitAsync(ExitCode.Done, "scrubber-main.pem", "scrub docs --rate 100000");
        await Eventually.TrueAsync(
            async () =>
            {
                await PassHeartbeatsAsync(1);
                return (await fixture.GetCopiesAsync()).Length == 2;
            },
            () => "the surplus replicas should be removed");
        await cli.ShouldExitAsync(ExitCode.Done, TenantAdmin, "placement set docs --wait");
    }

    private async Task PassHeartbeatsAsync(int count)
    {
        for (var i = 0; i < count; i++)
        {
            time.Skip(TimeSpan.FromSeconds(5));
            await fixture.Workers.SendHeartbeatsAsync();
        }
    }
}
