using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>
/// Decisions ask the <c>Replica</c> view. Only the files that maintain its lists may read them.
/// <c>RecordSize</c> only measures their memory, and the prefetch of a heartbeat only loads them.
/// </summary>
public sealed class ReplicaFieldTests
{
    private static readonly string[] RawFields =
    [
        "Indexes", "EarlierIndexes", "StoppedShards", "GetStoppedSinceUnixMs", "HungShards", "LeaderViews",
        "CompleteCopies", "ProvenCopies", "Newcomers", "MarkedCopies", "MissingVectors", "PoorIndexes",
    ];

    // These share a name with a field: constants of feature levels, the messages of a watch, and a shard's own storage.
    private static readonly string[] OtherOwners = ["FeatureLevels", "view", "Rare"];

    private static readonly string[] UsersOfState = [".StateMachine/", ".Planning/", ".Server/"];

    [Fact]
    public void RawReplicaFields_AreReadOnlyByTheViewAndTheirWriters() =>
        SourceFile.ProductFiles
            .Where(file => UsersOfState.Any(project => file.Path.Contains(project, StringComparison.Ordinal)))
            .Where(file => file.Nodes.OfType<IdentifierNameSyntax>().Any(IsReadOfRawField))
            .Select(file => Path.GetFileName(file.Path))
            .Should().BeEquivalentTo(
                "Replica.cs", "Worker.HeartbeatData.cs", "CopyRecords.cs", "ReplicaIndexes.cs", "RunningReplicas.cs", "ShardLeadership.cs", "WorkerLoadUpdate.cs",
                "FormerReplica.cs", "CopyRules.Events.cs", "Level4Distrust.cs", "Level4Evidence.cs",
                    "Level4RestartCheck.cs",
                "Level4Records.cs", "Level4Upgrade.cs", "SteadyHeartbeat.Prefetch.cs",
                "HypotheticalState.cs", "RecordSize.cs");

    [Fact]
    public void NotionsOfEarlierLevels_AreUsedOnlyInLegacy() =>
        SourceFile.ProductFiles
            .Where(file => file.Nodes.OfType<IdentifierNameSyntax>()
                .Any(name => name.Identifier.Text
                    is "HasDiskAndIsRecordedAsComplete" or "IsRecordedAsComplete" or "IsRecordedAsProven"))
            .Should().NotBeEmpty().And.OnlyContain(file => file.Path.Contains("/Legacy/", StringComparison.Ordinal));

    private static bool IsReadOfRawField(IdentifierNameSyntax name) => RawFields.Contains(name.Identifier.Text) && name.Parent switch
    {
        MemberAccessExpressionSyntax access => access.Name == name && !OtherOwners.Contains(access.Expression.ToString()),
        MemberBindingExpressionSyntax or NameColonSyntax { Parent: SubpatternSyntax } => true,
        _ => false,
    };
}
