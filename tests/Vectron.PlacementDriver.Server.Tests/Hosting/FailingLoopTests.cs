using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Security;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Hosting;

/// <summary>A background loop fails the server's stop only if it had failed before the stop.</summary>
public sealed class FailingLoopTests
{
    private readonly RecordingLogger<SchedulerLoop> schedulerLog = new();
    private readonly RecordingLogger<BackupSchedule> backupLog = new();

    [Fact]
    public async Task Stop_WhileEveryLoopIsFailing_Succeeds()
    {
        var time = new FailingTimerClock();
        var cluster = new InMemoryReplicationHost(time);
        cluster.Apply(new InitializeCluster(new ClusterIdentity(1, new string('a', 32)), ClusterSettings.Default));
        cluster.Apply(new RegisterWorker("a:1", "a:2", [], new(0, 0, 0), new("", "", ""), ""));
        var replication = new FailingOnCancellationHost(cluster);
        await using var authority = TestAuthority.Create();
        var (certificate, key) = authority.IssueCertificateFiles("node-1", "vectron://1/peer/1");
        await using var server = await RunningServer.StartAsync(
            replication,
            time,
            mapPeerEndpoints: null,
            options => options with
            {
                Tls = new TlsFiles(certificate, key, authority.CertificatePath),
                BackupDirectory = "unused",
                StaleRoutes = TimeSpan.FromMinutes(1),
            },
            services => CaptureLogs(services).PostConfigure<HealthCheckPublisherOptions>(DisablePeriodicChecks));

        // Four loops have a periodic timer. StaleReads and WorkerHealthMonitor read at once, BackupSchedule at a tick.
        await Eventually.TrueAsync(() => time.FailingTimerCount == 4);
        time.Advance(TimeSpan.FromSeconds(1));
        await Eventually.TrueAsync(() => replication is { ReadCount: >= 3, ProposalCount: >= 1 });

        await server.StopAsync();

        // FirstValueCheck is no loop, and has ended by itself.
        server.Services.GetServices<IHostedService>().OfType<BackgroundService>()
            .Where(loop => loop is not (SchedulerLoop or FirstValueCheck))
            .Should().OnlyContain(loop => loop.ExecuteTask!.IsFaulted);
        schedulerLog.Lines.Should().Contain(line => line.Level == LogLevel.Warning);
        backupLog.Lines.Should().ContainSingle().Which.Message.Should().EndWith("failed: injected failure");
    }

    [Fact]
    public async Task Stop_CausedByAFailedLoop_RunsTheOtherStepsAndThenFails()
    {
        var time = new FakeTimeProvider();
        var work = new TaskCompletionSource();
        await using var server = await RunningServer.StartAsync(
            new InMemoryReplicationHost(time),
            time,
            mapPeerEndpoints: null,
            options => options,
            services => CaptureLogs(services).AddHostedService(_ => new TestLoop(work.Task)));

        work.SetException(new IOException("injected failure"));
        var run = () => server.Services.GetRequiredService<IHost>().WaitForShutdownAsync();

        await run.Should().ThrowAsync<InvalidOperationException>().WithMessage("TestLoop failed before*");
        server.Services.GetRequiredService<CallGate>().IsClosed.Should().BeTrue();
    }

    // The periodic health check reads too, and would be counted in place of a loop that has not read yet.
    private static void DisablePeriodicChecks(HealthCheckPublisherOptions options) =>
        (options.Delay, options.Period) = (TimeSpan.FromDays(1), TimeSpan.FromDays(1));

    // Also keeps the injected failures off the console.
    private IServiceCollection CaptureLogs(IServiceCollection services) => services
        .AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance)
        .AddSingleton<ILogger<SchedulerLoop>>(schedulerLog)
        .AddSingleton<ILogger<BackupSchedule>>(backupLog);

    private sealed class TestLoop(Task work) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => work;
    }

    /// <summary>Gives each background loop a periodic timer that throws when the ending loop disposes it.</summary>
    /// <remarks>On .NET 10.0.0, this ends the process if the timer is disposed right after a catch block.</remarks>
    private sealed class FailingTimerClock() : FakeTimeProvider(System.GetUtcNow())
    {
        private int failingTimerCount;

        public int FailingTimerCount => Volatile.Read(ref failingTimerCount);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            if (period == Timeout.InfiniteTimeSpan || !new StackTrace().GetFrames().Any(IsInLoop))
            {
                return timer;
            }

            Interlocked.Increment(ref failingTimerCount);
            return new FailingTimer(timer);
        }

        // The code of an async method is in a nested type.
        private static bool IsInLoop(StackFrame frame) =>
            frame.GetMethod()?.DeclaringType?.DeclaringType?.BaseType == typeof(BackgroundService);
    }

    private sealed class FailingTimer(ITimer inner) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => inner.Change(dueTime, period);

        public void Dispose() => throw new IOException("injected failure");

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
