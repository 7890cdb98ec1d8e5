using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Vectron.PlacementDriver.Architecture.Tests;

/// <summary>The rules for copies are chosen in one place, <c>state.CopyRules</c>.</summary>
public sealed class CopyRulesTests
{
    private static readonly string[] LevelsOfOldRules =
    [
        "Level2.CompleteCopies", "Level3.MarkedCopies", "Level4.SearchCopies",
        "Level4.ScrubRecords", "Level5.ContinuousScrubs", "Level5.CopyReasons",
    ];

    [Fact]
    public void LevelsOfOldRules_AreComparedOnlyInLegacy() =>
        FindFiles(access => access.Parent is BinaryExpressionSyntax or RelationalPatternSyntax
                && LevelsOfOldRules.Contains(access.ToString()))
            .Where(path => !path.Contains("/Legacy/", StringComparison.Ordinal))
            .Select(Path.GetFileName)
            .Should().BeEquivalentTo(
                ["CopyRulesByLevel.cs", "CodedMessage.cs"],
                "one chooses the rules, and the other only says which level added which messages");

    // None of these files leads the lookup of a route into that folder, at any level that a node serves.
    [Fact]
    public void Legacy_IsEnteredOnlyToChooseOldRulesOrToUpdateOldRecords() =>
        SourceFile.ProductFiles
            .Where(file => !file.Path.Contains("/Legacy/", StringComparison.Ordinal))
            .Where(file => file.Nodes.OfType<IdentifierNameSyntax>().Any(name => name.Identifier.Text == "Legacy"))
            .Select(file => Path.GetFileName(file.Path))
            .Should().BeEquivalentTo(
                "CopyRulesByLevel.cs", "ConfirmCopies.cs", "WorkerEvents.cs", "ShardMove.cs",
                "PlacementDraft.Restoring.cs", "CopyTrust.cs", "RaiseFeatureLevel.cs", "FinishRestore.cs");

    [Theory]
    [InlineData("CopyEvidence.HandleRestart")]
    [InlineData("CopyEvidence.HandleGainOfFullSnapshots")]
    [InlineData("CopyEvidence.ApplyHeartbeat")]
    [InlineData("CopyProof.ProveIfPossible")]
    [InlineData("SearchCopies.CanBeComplete")]
    [InlineData("SearchCopies.FindCopySource")]
    [InlineData("SearchCopies.ApplyHeartbeat")]
    [InlineData("SearchCopies.HandleRestart")]
    [InlineData("SurplusRule.RequiresComparison")]
    public void RuleThatOldClustersLack_IsCalledOnlyByCopyRules(string method) =>
        FindFiles(access => access.ToString() == method)
            .Should().ContainSingle().Which.Should().Contain("/Copies/CopyRules.");

    private static IEnumerable<string> FindFiles(Func<MemberAccessExpressionSyntax, bool> matches) =>
        SourceFile.ProductFiles
            .Where(file => file.Nodes.OfType<MemberAccessExpressionSyntax>().Any(matches))
            .Select(file => file.Path);
}
