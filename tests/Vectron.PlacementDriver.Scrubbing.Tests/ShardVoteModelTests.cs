using System.Collections.Concurrent;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>Tests the vote against every history of a vector, beside other vectors that no fault has touched.</summary>
/// <remarks>
/// A copy is <i>provably wrong</i> if it is wrong in every history with the same <see cref="VoteView"/>. The vote must
/// blame exactly those copies, apart from the two exceptions that are listed here.
/// </remarks>
public sealed partial class ShardVoteModelTests
{
    private const string ThreeCopies = "three copies";
    private const string DuringMoves = "three copies of every kind, and a move's fourth";
    private const string FiveCopies = "five copies";

    private static readonly ConcurrentDictionary<string, VoteModel.Verdict[]> Verdicts = [];

    [Fact]
    public void Vote_OfThreeCopies_BlamesExactlyTheProvablyWrongOnes() => FindMistakes(ThreeCopies).Should().BeEmpty();

    [Theory]
    [InlineData(DuringMoves)]
    [InlineData(FiveCopies)]
    [Trait("Category", "Long")]
    public void Vote_BlamesExactlyTheProvablyWrongCopies(string model) => FindMistakes(model).Should().BeEmpty();

    // An empty copy is right if the holders missed the delete of every vector. But a lost store looks the same.
    [Theory]
    [InlineData(DuringMoves, 36_373, "1--_ 1-_ 1-__ 11-_ 111_ 11_ 11__ 1__ 1___")]
    [InlineData(FiveCopies, 61_077, "1---_ 1--__ 1-___ 11--_ 11-__ 111-_ 1111_ 1112_ 111__ 112-_ 1122_ 112__ 11___ "
        + "12--_ 12-__ 12___ 1____")]
    [Trait("Category", "Long")]
    public void Vote_AsAnException_BlamesEmptyCopiesThatMayBeRight(string model, int viewCount, string answers) =>
        ShouldBeListed(Judge(model).Where(IsEmptyAndBlamedInDoubt), viewCount, answers);

    // To mark a copy that holds far more than its opponents would send all searches to those.
    [Theory]
    [InlineData(DuringMoves, 624, "1112 112 112- 1122 112_")]
    [InlineData(FiveCopies, 472, "11112 1112- 11122 11123 1112_ 11223 1123- 1123_")]
    [Trait("Category", "Long")]
    public void Vote_AsAnException_SparesAValueThatOnlyNewcomersOppose(string model, int viewCount, string answers) =>
        ShouldBeListed(Judge(model).Where(IsSparedForItsOldVectors), viewCount, answers);

    // The model must keep these histories, which are written as kinds, answers, and the copy that may be right.
    [Theory]
    [InlineData("oeo", "1--", 0)] // A copy with evidence repeats another's absence after a refill.
    [InlineData("ENO", "112", 2)] // A newcomer repeats its sender.
    [InlineData("ONO", "1--", 0)]
    public void Model_KnowsTheClonesThatTheDriverCanRecognize(string kinds, string answers, int copy) =>
        Judge(ThreeCopies).Where(verdict => verdict.View == new VoteView(kinds, answers) && verdict.Copy == copy)
            .Should().NotBeEmpty().And.OnlyContain(verdict => verdict.MayBeRight);

    // The vote treats a doubt like a proof, and a mark like other evidence. So two models can do without them.
    private static VoteModel.Verdict[] Judge(string model) => Verdicts.GetOrAdd(model, _ =>
    [
        .. VoteModel.Judge(model switch
        {
            ThreeCopies => VectorHistory.Explore(replicas: 3, maxMembers: 3, reasons: "e"),
            DuringMoves => VectorHistory.Explore(replicas: 3, maxMembers: 4, reasons: "dem"),
            _ => VectorHistory.Explore(replicas: 5, maxMembers: 5, reasons: "e"),
        }),
    ]);

    private static IEnumerable<VoteModel.Verdict> FindMistakes(string model) => Judge(model)
        .Where(verdict => verdict.IsBlamed == verdict.MayBeRight)
        .Where(verdict => !IsEmptyAndBlamedInDoubt(verdict) && !IsSparedForItsOldVectors(verdict));

    private static bool IsEmptyAndBlamedInDoubt(VoteModel.Verdict verdict) =>
        verdict is { IsBlamed: true, MayBeRight: true } && verdict.View.Answers[verdict.Copy] == VoteView.Empty;

    private static bool IsSparedForItsOldVectors(VoteModel.Verdict verdict)
    {
        var (kinds, answers) = verdict.View;
        var answer = answers[verdict.Copy];
        var otherHolders = kinds.Where((_, copy) => char.IsDigit(answers[copy]) && answers[copy] != answer);
        return verdict is { IsBlamed: false, MayBeRight: false, HasOldVectors: true }
            && char.IsDigit(answer)
            && !CopyKind.Is(kinds[verdict.Copy], CopyKind.Newcomer)
            && otherHolders.All(kind => CopyKind.Is(kind, CopyKind.Newcomer));
    }

    // The list has the answers of the views without a silent copy. The count covers all views.
    private static void ShouldBeListed(IEnumerable<VoteModel.Verdict> exceptions, int viewCount, string answers)
    {
        var views = exceptions.Select(verdict => verdict.View).ToHashSet();

        views.Where(view => view.AnsweringCopies.Count() == view.Answers.Length)
            .Select(view => view.Answers)
            .Distinct()
            .Order(StringComparer.Ordinal)
            .Should().Equal(answers.Split(' '));
        views.Count.Should().Be(viewCount);
    }
}
