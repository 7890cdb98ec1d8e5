using Google.Protobuf;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Runs a scenario against the driver's code on one thread, in virtual time. It checks the state invariants after each
/// command. It also checks the routes in each response. The first violation ends the run.
/// </summary>
internal sealed class VirtualScenario : IDriver, IDisposable
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan WaitPollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);
    private static readonly DateTimeOffset StartTime = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000);

    private readonly Timeline timeline = new(StartTime);
    private readonly StateInvariants invariants = new();
    private readonly VirtualDriver driver;
    private readonly ScenarioRun run;
    private bool hasRestoredSilently;

    private VirtualScenario(Scenario scenario, int featureLevel, TimeSpan? firstRoutesWait)
    {
        driver = new VirtualDriver(timeline, ClusterSettings.Default, OnApplied, featureLevel, firstRoutesWait);
        run = new ScenarioRun(scenario, timeline, this, scenario.VirtualTimeNetworkQuality);
        timeline.Schedule(TickInterval, Tick);
    }

    /// <summary>Raised after each command, with the states before and after it.</summary>
    public event Action<PlacementSnapshot, PlacementSnapshot>? Applied;

    /// <summary>Raised after a heartbeat has reached a serving driver.</summary>
    public event Action<HeartbeatRequest>? HeartbeatArrived;

    /// <summary>Raised with a shard and a worker before the operator asks to have that copy replaced.</summary>
    public event Action<ulong, ulong>? RepairRequested;

    public VirtualDriver Driver => driver;

    public SimulatedCluster Cluster => run.Cluster;

    /// <inheritdoc cref="ScenarioRun.HaveStepsBegun"/>
    public bool HaveStepsBegun => run.HaveStepsBegun;

    /// <summary>Whether the scenario's last step has ended.</summary>
    public bool AreStepsOver => run.AreStepsOver;

    /// <inheritdoc cref="ScenarioRun.IsOperatorBusy"/>
    public bool IsOperatorBusy { get => run.IsOperatorBusy; set => run.IsOperatorBusy = value; }

    /// <summary>Whether a wrong or missing mark ends the run. A storm judges only what comes of it.</summary>
    public bool JudgesVotes { get; set; } = true;

    /// <summary>The exemptions that the run's checks have needed.</summary>
    public HashSet<Exemption> Exemptions { get; } = [];

    /// <summary>The losses for which a scrub has read both the wrong copy and a right one.</summary>
    public HashSet<Loss> SeenLosses { get; } = [];

    /// <summary>The copies that a scrub has seen to be wrong beside a right majority.</summary>
    public HashSet<(ulong ShardId, ulong WorkerId)> OutvotedCopies { get; } = [];

    /// <summary>The situations that the run has reached, of those that a series must cover.</summary>
    public HashSet<string> Reached { get; } = [];

    /// <summary>Plays a scenario to its end.</summary>
    /// <param name="scenario">The scenario.</param>
    /// <param name="onStateChanged">Called with the time and the state after each command.</param>
    /// <param name="featureLevel">The cluster's feature level.</param>
    /// <param name="firstRoutesWait">The value of <c>-first-routes-wait</c>; null for the default.</param>
    /// <param name="prepare">Called before the start, for example to add checks or an operator.</param>
    public static ScenarioReport Play(
        Scenario scenario, Action<TimeSpan, PlacementSnapshot>? onStateChanged = null,
            int featureLevel = FeatureLevels.Newest,
        TimeSpan? firstRoutesWait = null, Action<VirtualScenario>? prepare = null)
    {
        using var instance = new VirtualScenario(scenario, featureLevel, firstRoutesWait);
        instance.Applied += (_, after) => onStateChanged?.Invoke(instance.timeline.Elapsed, after);
        prepare?.Invoke(instance);
        while (instance.run.Report is null && instance.timeline.RunNext())
        {
        }

        return instance.run.Report!;
    }

    /// <summary>Ends the run with a failure.</summary>
    public void Fail(string reason) => run.Fail(reason);

    /// <summary>Ends the run because of a scrub's vote, unless <see cref="JudgesVotes"/> is off.</summary>
    public void FailVote(string reason)
    {
        if (JudgesVotes)
        {
            Fail(reason);
        }
    }

    /// <inheritdoc cref="ScenarioRun.Stop"/>
    public void Stop() => run.Stop();

    /// <inheritdoc cref="ScenarioRun.Play"/>
    public void Play(ScenarioStep step) => run.Play(step);

    /// <summary>Raises <see cref="RepairRequested"/>.</summary>
    public void AnnounceRepair(ulong shardId, ulong workerId) => RepairRequested?.Invoke(shardId, workerId);

    /// <summary>What a shard and its copies hold now.</summary>
    public ShardTruth GetTruth(ulong shardId) => new(Cluster.Groups, shardId);

    public void Send(IMessage request, Action<DriverCallResult> onCompleted)
    {
        if (driver.WouldWait(request))
        {
            timeline.Schedule(WaitPollInterval, () => Send(request, onCompleted));
            return;
        }

        var (response, status, detail) = driver.Call(request);
        if (response is GetCollectionStatusResponse routes
            && RouteInvariant.Check(driver.Current, routes, Exemptions) is { } breach)
        {
            run.Fail(breach);
        }

        if (request is HeartbeatRequest heartbeat && driver.IsServing)
        {
            HeartbeatArrived?.Invoke(heartbeat);
        }

        onCompleted(new DriverCallResult(response, status, detail));
    }

    public void InjectFault(DriverFault fault, TimeSpan duration)
    {
        switch (fault)
        {
            case DriverFault.LeaderKilled:
                driver.LoseLeader();
                timeline.Schedule(duration, driver.ElectNewLeader);
                break;
            case DriverFault.Backup:
                driver.TakeBackup();
                break;
            case DriverFault.Restore:
                driver.LoseLeader();
                timeline.Schedule(duration, Restore);
                break;
            case DriverFault.Freeze:
                driver.Apply(new DeclareRestore(""));
                break;
            case DriverFault.LeaveFreeze:
                LeaveFreeze();
                break;
            case DriverFault.ForceLeaveFreeze:
                driver.Apply(new LeaveFreeze(Force: true));
                Exemptions.Add(Exemption.ForcedFreezeEnd);
                break;
            default:
                driver.RestoreSilently();
                hasRestoredSilently = true;
                invariants.ResetTo(driver.Current);
                break;
        }
    }

    public void ChangeSetting(string setting, long value) => driver.Apply(new UpdateSettings([new SettingValue(setting, value)], "scenario"));

    public void SetReplicationFactor(string collection, int replicationFactor, bool acceptsLoss)
    {
        var change = new SetCollectionPlacement(
            collection, replicationFactor, CollectionPlacement.Default, Forced: false);
        driver.Apply(acceptsLoss ? change with { AcceptsLoss = true } : change);
        ScrubUntilRemoved(collection, replicationFactor);
    }

    public void Dispose() => driver.Dispose();

    // As 'placement set --wait' does.
    private void ScrubUntilRemoved(string collection, int replicationFactor)
    {
        var state = driver.Current;
        Shard[] overfull = [.. state.Shards.Values.Where(HasSurplus)];
        if (overfull.Length == 0)
        {
            return;
        }

        if (driver.IsServing && overfull.Any(shard => ScrubNeeds.GetSurplusCheck(state, shard) == SurplusCheck.Due))
        {
            new SimulatedScrubber(this).Scrub(new Protocol.Admin.V1.DescribeCopiesRequest { Collection = collection });
        }

        timeline.Schedule(RetryDelay, () => ScrubUntilRemoved(collection, replicationFactor));

        bool HasSurplus(Shard shard) =>
            shard.Collection == collection && !shard.Retiring && shard.Replicas.Length > replicationFactor;
    }

    private void Restore()
    {
        // After a silent restore, the backup has shards that the current state lacks.
        if (hasRestoredSilently)
        {
            invariants.ResetTo(driver.LastBackup);
        }

        driver.Restore();
    }

    private void LeaveFreeze()
    {
        var outcome = driver.Apply(new LeaveFreeze(Force: false));
        run.Cluster.Log(outcome.IsAccepted ? "the freeze has ended" : outcome.Message);
        if (!outcome.IsAccepted)
        {
            timeline.Schedule(RetryDelay, LeaveFreeze);
        }
    }

    private void Tick()
    {
        driver.Tick();
        timeline.Schedule(TickInterval, Tick);
    }

    private void OnApplied(PlacementSnapshot before, PlacementSnapshot after)
    {
        Applied?.Invoke(before, after);
        if (invariants.Check(before, after) is { } breach)
        {
            run.Fail(breach);
        }
    }
}
