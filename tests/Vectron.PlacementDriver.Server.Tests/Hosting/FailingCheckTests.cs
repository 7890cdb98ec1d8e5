using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Page;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>Background work that only informs the operator may throw anything.</summary>
public sealed class FailingCheckTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Node_WhoseChecksThrow_WarnsAndRunsOn()
    {
        var time = new FailingClock();
        var cluster = new InMemoryReplicationHost(time);
        cluster.Apply(new InitializeCluster(new ClusterIdentity(1, new string('a', 32)), ClusterSettings.Default));
        await using var authority = TestAuthority.Create();
        var (certificate, key) = authority.IssueCertificateFiles("node-1", "vectron://1/peer/1");
        var (credentials, charts) = (new RecordingLogger<CredentialReload>(), new RecordingLogger<ChartHistory>());
        await using var server = await RunningServer.StartAsync(
            cluster,
            time,
            mapPeerEndpoints: null,
            options => options with { Tls = new TlsFiles(certificate, key, authority.CertificatePath) },
            services => services
                .AddSingleton<ILogger<CredentialReload>>(credentials)
                .AddSingleton<ILogger<ChartHistory>>(charts));

        await Eventually.TrueAsync(() =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return new[] { credentials.Lines, charts.Lines }.All(lines =>
                lines.Any(line => line.Message.EndsWith("failed, and the node runs on", StringComparison.Ordinal)));
        });

        server.Services.GetServices<IHostedService>().OfType<BackgroundService>()
            .Should().NotContain(loop => loop.ExecuteTask!.IsFaulted);
        await server.StopAsync();
    }

    [Fact]
    public void Guard_AroundWorkThatKeepsFailing_WarnsEveryFiveMinutes()
    {
        var time = new FakeTimeProvider();
        var log = new RecordingLogger<FailureGuard>();
        var guard = new FailureGuard("The check", time, log);

        for (var minute = 0; minute <= 5; minute++)
        {
            guard.Run(() => throw new FormatException()).Should().BeFalse();
            time.Advance(TimeSpan.FromMinutes(1));
        }

        log.Lines.Should().HaveCount(2);
    }

    /// <summary>Throws when one of the checks asks for the date.</summary>
    private sealed class FailingClock() : FakeTimeProvider(System.GetUtcNow())
    {
        public override DateTimeOffset GetUtcNow()
        {
            // The guard itself needs the clock to space its warnings.
            var callers = new StackTrace().GetFrames().Select(frame => frame.GetMethod()?.DeclaringType).ToArray();
            var isCheck = callers.Contains(typeof(FailureGuard)) && !callers.Contains(typeof(LogThrottle));
            return isCheck ? throw new FormatException("injected failure") : base.GetUtcNow();
        }
    }
}
