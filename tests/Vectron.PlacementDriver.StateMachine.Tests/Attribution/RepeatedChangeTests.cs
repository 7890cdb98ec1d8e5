using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Attribution;

/// <summary>A change that changes nothing says so, and adds nothing to either history.</summary>
public sealed class RepeatedChangeTests
{
    private static readonly Dictionary<string, Func<TestCluster, Command>> Changes = new()
    {
        ["rules"] = _ => new SetCollectionPlacement("docs", 3, new(["b", "a"], ["z2", "z1"], ["z3"]), Forced: false),
        ["loss"] = _ => new SetCollectionPlacement("docs", 1, new([], [], []), Forced: false) { AcceptsLoss = true },
        ["protect"] = _ => new SetDeleteProtection("docs", IsProtected: true),
        ["pause"] = _ => new PauseScheduling(SchedulingKind.Drain, "night"),
        ["resume"] = Prepare(new PauseScheduling(SchedulingKind.Drain, ""), new ResumeScheduling(SchedulingKind.Drain)),
        ["drain"] = _ => new DrainWorker(4),
        ["undrain"] = Prepare(new DrainWorker(4), new UndrainWorker(4)),
        ["maintenance"] = _ => new SetWorkerMaintenance(1, 2_000_000),
        ["end of maintenance"] = Prepare(new SetWorkerMaintenance(1, 2_000_000), new SetWorkerMaintenance(1, 0)),
        ["lost disk"] = _ => new DeclareDiskLost(4),
        ["freeze"] = _ => new DeclareRestore("tape"),
        ["setting"] = _ => new UpdateSettings([new("suspect_after_ms", 3_000)]),
        ["default"] = Prepare(
            new UpdateSettings([new("suspect_after_ms", 3_000)]), new UpdateSettings([new("suspect_after_ms", 0)])),
        ["confirm"] = Confirm,
    };

    public static TheoryData<string> Names => new(Changes.Keys);

    [Theory]
    [MemberData(nameof(Names))]
    public void SecondRun_ChangesNothing(string name)
    {
        var cluster = TestCluster.WithOneShard();
        cluster.Register(4);
        cluster.ReportLeaders();
        var change = Changes[name](cluster);
        Ask(cluster, change).Changed.Should().BeTrue();
        var before = cluster.Current;

        var outcome = Ask(cluster, change is ConfirmCopies ? Confirm(cluster) : change);

        outcome.Changed.Should().BeFalse(outcome.Message);
        cluster.Current.Revision.Should().Be(before.Revision);
        cluster.Current.History.Should().BeSameAs(before.History);
        cluster.Current.SettingsHistory.Should().BeSameAs(before.SettingsHistory);
    }

    [Theory]
    [InlineData(Level12.QuietRepeats - 1, 2)]
    [InlineData(Level12.QuietRepeats, 1)]
    public void SecondConfirmation_IsRecorded_OnlyAtEarlierLevels(int level, int entries)
    {
        var cluster = TestCluster.WithOneShard(featureLevel: level);
        cluster.ReportLeaders();

        cluster.Apply(Confirm(cluster));
        cluster.Apply(Confirm(cluster));

        cluster.Current.History.Entries.Count(entry => entry.FindChangeKind() == "copies-confirmed")
            .Should().Be(entries);
    }

    [Theory]
    [InlineData(Level12.QuietRepeats - 1, "suspect_after_ms")]
    [InlineData(Level12.QuietRepeats, "")]
    public void ShownSettings_ChangeNothing_ExceptAtEarlierLevels(int level, string changed)
    {
        var cluster = new TestCluster(level);
        var shown = SettingCatalog.AtLevel(level)
            .Select(setting => new SettingValue(setting.Name, setting.Read(cluster.Current.Settings)));

        cluster.Apply(new UpdateSettings([.. shown])).IsAccepted.Should().BeTrue();

        var changes = cluster.Current.SettingsHistory.SelectMany(revision => revision.Changes);
        string.Join(',', changes.Select(change => change.Name)).Should().Be(changed);
    }

    [Fact]
    public void EveryDefault_CanBeSet()
    {
        var cluster = new TestCluster();
        var defaults = SettingCatalog.All
            .Select(setting => new SettingValue(setting.Name, setting.GetDefault(cluster.Current.Settings)));

        cluster.Apply(new UpdateSettings([.. defaults])).IsAccepted.Should().BeTrue();

        SettingCatalog.All.Should().OnlyContain(setting => setting.IsDefault(cluster.Current.Settings));
    }

    private static Func<TestCluster, Command> Prepare(Command preparation, Command change) => cluster =>
    {
        cluster.Apply(preparation).IsAccepted.Should().BeTrue();
        return change;
    };

    private static ConfirmCopies Confirm(TestCluster cluster) =>
        new(1, cluster.Current.Revision, [new CheckedShard(1, cluster.Shard(1).Epoch)]);

    private static CommandOutcome Ask(TestCluster cluster, Command command) =>
        cluster.Apply([new Proposal(Guid.Empty, command) { By = "operator/tom" }]).Single();
}
