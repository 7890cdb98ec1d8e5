using System.Text.Json;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Messages;

/// <summary>
/// The state hash leaves out messages. Up to feature level 12, some decisions read their codes all the same, and those
/// must never change.
/// </summary>
public sealed class DecidingCodeTests
{
    private static readonly MessageCode[] AllCodes = Enum.GetValues<MessageCode>();

    private readonly TestCluster cluster = MoveScenario.CreateInStartingPhase();

    private PlacementSnapshot State => cluster.Current with { FeatureLevel = Level13.DecidingFields - 1 };

    private ShardMove Move => cluster.Shard(1).Move!;

    [Fact]
    public void DecidingCodes_KeepTheirStoredNames()
    {
        MessageCode[] codes =
        [
            MessageCode.PlanTarget, MessageCode.PlanReplicasWanted, MessageCode.DeciderDraining, MessageCode.PlanLack,
            MessageCode.PlanFullDisk, MessageCode.RequestedByOperator,
            MessageCode.BackupBeingRestored, MessageCode.IndexGoodAgain, MessageCode.WorkerRegistered,
            MessageCode.CopiesConfirmed,
        ];

        codes.Select(code => JsonSerializer.SerializeToElement(code.With())[0].GetString()).Should().Equal(
            "planTarget", "planReplicasWanted", "deciderDraining", "planLack",
            "planFullDisk", "requestedByOperator",
            "backupBeingRestored", "indexGoodAgain", "workerRegistered",
            "copiesConfirmed");
    }

    [Fact]
    public void Move_IsByHand_OnlyWithTheOperatorsCode() =>
        AllCodes.Where(code => (Move with { Reason = code.With() }).IsByHand(State))
            .Should().Equal(MessageCode.RequestedByOperator);

    [Fact]
    public void MoveWithASource_BecomesObsolete_OnlyForThreeCauses() =>
        FindObsolete(code => Move with { Reason = MessageCode.PlanTarget.With(code.With()) }).Should().Equal(
            (MessageCode.DeciderDraining, MessageCode.DrainEnded),
            (MessageCode.PlanLack, MessageCode.RulesChanged),
            (MessageCode.PlanFullDisk, MessageCode.DiskHasRoomAgain));

    [Fact]
    public void MoveWithoutASource_BecomesObsolete_OnlyIfItWasToAddAWantedReplica() =>
        FindObsolete(code => Move with { SourceId = 0, Reason = MessageCode.PlanTarget.With(code.With()) })
            .Should().Equal((MessageCode.PlanReplicasWanted, MessageCode.PlanReplicasWanted));

    [Fact]
    public void CauseOfAMove_IsReadOnlyFromThePlannersReason() =>
        FindObsolete(code => Move with { Reason = code.With(MessageCode.DeciderDraining.With()) })
            .Should().Equal((MessageCode.PlanTarget, MessageCode.DrainEnded));

    // Tries every code, and returns those that end the move, each with the code of the explanation.
    private IEnumerable<(MessageCode Code, MessageCode? Explanation)> FindObsolete(Func<MessageCode, ShardMove> move) =>
        from code in AllCodes
        let explanation = ObsoleteMoves.ExplainWhyObsolete(State, cluster.Shard(1) with { Move = move(code) })
        where explanation is not null
        select (code, explanation.Code);
}
