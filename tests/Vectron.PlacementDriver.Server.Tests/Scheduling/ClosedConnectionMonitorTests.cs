using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Rpc.Workers;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class ClosedConnectionMonitorTests
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromMilliseconds(500);

    private readonly FakeTimeProvider time = new();
    private InMemoryReplicationHost replication = null!;
    private ClosedConnectionMonitor monitor = null!;

    public ClosedConnectionMonitorTests() => Start(workerCount: 2);

    [Fact]
    public async Task Close_AfterTwoHeartbeats_MakesTheWorkerSuspectAfterHalfASecond()
    {
        await ServeAsync(connection => SendHeartbeatsAsync(connection, 1, 1));

        FindSuspectsAfter(GracePeriod - TimeSpan.FromMilliseconds(1)).Should().BeEmpty();
        FindSuspectsAfter(TimeSpan.FromMilliseconds(1)).Should().Equal(1);
    }

    [Theory]
    [InlineData(new ulong[] { 1 })]
    [InlineData(new ulong[] { 1, 2, 2 })]
    [InlineData(new ulong[] { 1, 1, 2, 1, 1 })]
    public async Task Close_AfterOneHeartbeatOrThoseOfSeveralWorkers_IsIgnored(ulong[] senders)
    {
        await ServeAsync(connection => SendHeartbeatsAsync(connection, senders));

        FindSuspectsAfter(GracePeriod).Should().BeEmpty();
    }

    [Fact]
    public async Task Close_FollowedByASteadyHeartbeatElsewhere_ChangesNothing()
    {
        await ServeAsync(connection => SendHeartbeatsAsync(connection, 1, 1));
        var revision = replication.Current.Revision;

        time.Advance(TimeSpan.FromMilliseconds(1));
        replication.Apply(CreateHeartbeat(1)).HeartbeatUnixMs.Should().NotBeNull("only the leader's buffer has this heartbeat");

        FindSuspectsAfter(GracePeriod).Should().BeEmpty();
        replication.Current.Revision.Should().Be(revision);
    }

    [Theory]
    [InlineData(5, new ulong[] { 1 })]
    [InlineData(10, new ulong[0])]
    public async Task Close_WhoseReportFails_IsRepeatedForAFewSeconds(int secondsUntilFailure, ulong[] suspects)
    {
        await ServeAsync(connection => SendHeartbeatsAsync(connection, 1, 1));
        time.Advance(GracePeriod);
        monitor.GetNextCommand().Should().NotBeNull();
        time.Advance(TimeSpan.FromSeconds(secondsUntilFailure));

        monitor.OnProposalFailed();

        FindSuspectsAfter(TimeSpan.Zero).Should().Equal(suspects);
        monitor.PendingCount.Should().Be(0);
    }

    [Fact]
    public async Task Close_AfterAFailedHeartbeat_IsIgnored()
    {
        await ServeAsync(async connection =>
        {
            await SendHeartbeatsAsync(connection, 1, 1);
            await StartHeartbeatAsync(connection);
        });

        FindSuspectsAfter(GracePeriod).Should().BeEmpty();
    }

    [Fact]
    public async Task Close_AfterTheWebServersOwnTimeout_IsIgnored()
    {
        await ServeAsync(async connection =>
        {
            await SendHeartbeatsAsync(connection, 1, 1);
            time.Advance(TimeSpan.FromSeconds(50));
        });

        FindSuspectsAfter(GracePeriod).Should().BeEmpty();
    }

    [Fact]
    public async Task Close_OfThousandsOfConnections_TakesFewCommandsAndNoHistory()
    {
        const int WorkerCount = MarkWorkersSuspect.MaxWorkers + 1;
        Start(WorkerCount);
        foreach (var worker in replication.Current.Workers.Values)
        {
            await ServeAsync(connection =>
            {
                connection.Features.Get<HeartbeatConnection>()!.RecordAccepted(worker.Id, worker.LastHeartbeatUnixMs);
                connection.Features.Get<HeartbeatConnection>()!.RecordAccepted(worker.Id, worker.LastHeartbeatUnixMs);
                return Task.CompletedTask;
            });
        }

        var history = replication.Current.History;

        FindSuspectsAfter(GracePeriod).Should().HaveCount(WorkerCount - 1);
        FindSuspectsAfter(TimeSpan.Zero).Should().HaveCount(WorkerCount);
        monitor.GetNextCommand().Should().BeNull();
        replication.Current.History.Should().BeSameAs(history);
    }

    private static RecordHeartbeat CreateHeartbeat(ulong workerId) => new(workerId, WorkerLoad.None, [], [], [], []);

    private static Task StartHeartbeatAsync(ConnectionContext connection)
    {
        var call = new DefaultHttpContext { Request = { Path = "/vectron.placementdriver.v1.PlacementService/Heartbeat" } };
        call.Features.Set(connection.Features.Get<HeartbeatConnection>());
        return HeartbeatConnection.NoteHeartbeatAsync(call, _ => Task.CompletedTask);
    }

    private void Start(int workerCount)
    {
        replication = new InMemoryReplicationHost(time);
        monitor = new ClosedConnectionMonitor(replication, time);
        replication.Apply(new RegisterWorker("w:1", "w:2", [], new(0, 0, 0), new("", "", ""), ""));
        replication.Apply(CreateHeartbeat(1));
        var (state, worker) = (replication.Current, replication.Current.Workers[1]);
        replication.Restore(state with
        {
            Workers = state.Workers.SetItems(Enumerable.Range(1, workerCount).Select(id => KeyValuePair.Create((ulong)id, worker with { Id = (ulong)id }))),
            NextWorkerId = (ulong)workerCount + 1,
        });
    }

    private async Task ServeAsync(ConnectionDelegate useConnection)
    {
        await using var connection = new DefaultConnectionContext();
        await monitor.ServeAsync(connection, useConnection);
    }

    private async Task SendHeartbeatsAsync(ConnectionContext connection, params ulong[] senders)
    {
        foreach (var id in senders)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            await StartHeartbeatAsync(connection);
            replication.Apply(CreateHeartbeat(id));
            connection.Features.Get<HeartbeatConnection>()!.RecordAccepted(id, replication.NowUnixMs);
        }
    }

    private ulong[] FindSuspectsAfter(TimeSpan delay)
    {
        time.Advance(delay);
        if (monitor.GetNextCommand() is { } command)
        {
            replication.Apply(command).IsAccepted.Should().BeTrue();
        }

        return [.. replication.Current.Workers.Values.Where(worker => worker.IsSuspect).Select(worker => worker.Id)];
    }
}
