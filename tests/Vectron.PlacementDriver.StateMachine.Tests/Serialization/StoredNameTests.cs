using System.Collections.Immutable;
using System.Reflection;
using System.Text;
using System.Text.Json;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.StateMachine.Tests.Serialization;

/// <summary>
/// Pins every name that snapshots, log entries and outcomes can contain. The names come from C# identifiers, so a
/// rename would make released data read as damaged. No test writes the list, because that would hide a rename.
/// </summary>
public sealed class StoredNameTests
{
    private static readonly string[] PinnedNames = Encoding.UTF8.GetString(GoldenFile.Read("stored-names.txt"))
        .Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    [Fact]
    public void PinnedNames_AreUnchanged() =>
        ShouldBeNone(PinnedNames.Except(ListNames()), "Stored data needs these names. Restore them in the code:");

    [Fact]
    public void NewNames_ArePinned() =>
        ShouldBeNone(ListNames().Except(PinnedNames), "Add these lines to Golden/stored-names.txt:");

    // The message has all lines in full, so that they can be copied.
    private static void ShouldBeNone(IEnumerable<string> names, string advice)
    {
        var lines = string.Join('\n', names);
        Assert.True(lines.Length == 0, $"{advice}\n{lines}");
    }

    private static string[] ListNames() =>
    [
        .. StoredName.List("header", DomainJson.Default.SnapshotHeader).Select(Describe),
        .. StoredName.List("snapshot", DomainJson.Default.SnapshotLine).SelectMany(WithIndexMembers).Select(Describe),
        .. StoredName.List("entry", DomainJson.Default.BatchDocument).SelectMany(WithIndexMembers).Select(Describe),
        .. StoredName.List("answer", DomainJson.Default.OutcomesDocument).Select(Describe),
        .. Enum.GetValues<MessageCode>().Select(Describe),
    ];

    // A custom converter writes the members of an index, so their names are taken from its output.
    private static IEnumerable<StoredName> WithIndexMembers(StoredName name)
    {
        if (name.Property?.PropertyType != typeof(ImmutableArray<ReplicaIndex>?))
        {
            return [name];
        }

        var index = JsonSerializer.SerializeToElement(new ReplicaIndex(1, 1), DomainJson.Default.ReplicaIndex);
        return [name, .. index.EnumerateObject().Select(member => new StoredName($"{name.Path}.{member.Name}"))];
    }

    private static string Describe(StoredName name)
    {
        var since = (name.Property?.AttributeProvider as MemberInfo)?.GetCustomAttribute<SinceLevelAttribute>();
        return since is null ? name.Path : $"{name.Path}, since level {since.Level}";
    }

    // A stored message also reads as damaged if its words need more arguments than it has.
    private static string Describe(MessageCode code)
    {
        var argumentCount = EnglishMessages.Table.CountArguments(code);
        var message = new CodedMessage(code, [.. Enumerable.Repeat<MessageArgument>("", argumentCount)]);
        var name = JsonSerializer.SerializeToElement(message, DomainJson.Default.CodedMessage)[0].GetString();
        var firstLevel = Enumerable.Range(FeatureLevels.First, FeatureLevels.Newest)
            .First(level => level >= Level2.CodedMessages && message.ToFeatureLevel(level).Code == code);
        return $"message {name}, arguments: {argumentCount}, since level {firstLevel}";
    }
}
