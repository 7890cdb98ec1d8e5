using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>What a scrub can see of a <see cref="VectorHistory"/>. Each string has a character for each copy.</summary>
/// <param name="Kinds">The <see cref="CopyKind"/>s.</param>
/// <param name="Answers">A digit for a value, or one of this type's constants.</param>
internal sealed record VoteView(string Kinds, string Answers)
{
    public const char Absent = '-';

    /// <summary>The copy holds no vector at all, so it may have lost its store.</summary>
    public const char Empty = '_';

    public const char Silent = '?';

    /// <summary>The copy is the dead source of a move, which has no vote.</summary>
    public const char DeadSource = '!';

    public IEnumerable<int> AnsweringCopies =>
        Enumerable.Range(0, Answers.Length).Where(copy => Answers[copy] is not (Silent or DeadSource));

    /// <summary>
    /// Names an answer by the kinds of the copies that hold it. A scrub sees neither which value is newer, nor the
    /// order of the copies, so it cannot tell two values with the same name apart.
    /// </summary>
    public string NameAnswer(char answer) =>
        char.IsDigit(answer) ? string.Concat(Kinds.Where((_, copy) => Answers[copy] == answer).Order()) : $"{Absent}";

    /// <summary>Orders the copies and numbers the values, so that views which look the same are equal.</summary>
    public VoteView Normalize()
    {
        var values = Answers.Where(char.IsDigit).Distinct().Select(value => (Value: value, Name: NameAnswer(value)))
            .OrderByDescending(value => value.Name.Length)
            .ThenBy(value => value.Name, StringComparer.Ordinal)
            .Select(value => value.Value)
            .ToList();
        var copies = Answers
            .Select(answer => char.IsDigit(answer) ? (char)('1' + values.IndexOf(answer)) : answer)
            .Zip(Kinds, (answer, kind) => (Answer: answer, Kind: kind))
            .OrderBy(copy => (!char.IsDigit(copy.Answer), copy.Answer, copy.Kind))
            .ToList();
        return new(string.Concat(copies.Select(copy => copy.Kind)), string.Concat(copies.Select(copy => copy.Answer)));
    }

    /// <summary>Scrubs the vector, whose id is "0", beside others that no fault has touched.</summary>
    /// <param name="oldVectors">The number of vectors that newcomers lack.</param>
    /// <param name="newVectors">The number of vectors that all copies hold, unless they are empty.</param>
    public ShardOutcome Scrub(int oldVectors, int newVectors)
    {
        string[] readings =
        [
            Answers,
            .. Enumerable.Repeat(ReadOtherVector(isOld: true), oldVectors),
            .. Enumerable.Repeat(ReadOtherVector(isOld: false), newVectors),
        ];
        var shard = new ShardCopies { ShardId = 1, Collection = "docs", Copies = { Kinds.Select(DescribeCopy) } };
        var comparison = new ShardComparison(shard, [.. shard.Copies.Select(copy => new CopyCheck(1, copy))]);
        foreach (var voter in comparison.Voters)
        {
            voter.FoundIds.UnionWith(readings.Select((_, id) => $"{id}"));
        }

        var tally = comparison.Vote(readings.Select((answers, id) => VectorReading.Of(
            $"{id}", comparison.Voters, [.. comparison.Voters.Select(voter => GetValue(answers, voter))])));
        return comparison.CreateOutcome(tally);
    }

    public override string ToString() => $"{Kinds} {Answers}";

    private static char? GetValue(string answers, CopyCheck voter) =>
        answers[(int)voter.Copy.WorkerId - 1] is var answer && char.IsDigit(answer) ? answer : null;

    private string ReadOtherVector(bool isOld) => string.Concat(Kinds.Zip(Answers, (kind, answer) =>
        answer == Empty || (isOld && CopyKind.Is(kind, CopyKind.Newcomer)) ? Absent : '1'));

    private CopyDescription DescribeCopy(char kind, int position)
    {
        var copy = CopyKind.Describe(kind, position);
        copy.Obstacle = Answers[position] is Silent or DeadSource ? "it sends no heartbeats" : "";
        copy.DispensableSource = Answers[position] == DeadSource;
        return copy;
    }
}
