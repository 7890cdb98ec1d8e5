using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Ensures that a worker gets at most one replica of a shard.</summary>
internal sealed class MemberDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "member";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersHavingShard.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        question.Shard!.IsHost(question.Worker.Id) || question.Shard.Move?.TargetId == question.Worker.Id
            ? Verdict.No
            : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) =>
        Evaluate(question) == Verdict.Yes
            ? MessageCode.DeciderNothingOfShard.With(question.Worker.Id, question.Shard!.Id)
            : MessageCode.DeciderHasShard.With(question.Worker.Id, question.Shard!.Id);
}
