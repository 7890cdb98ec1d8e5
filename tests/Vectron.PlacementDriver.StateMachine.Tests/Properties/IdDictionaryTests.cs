using System.Collections.Immutable;
using CsCheck;
using Vectron.PlacementDriver.Testing.Generators;

namespace Vectron.PlacementDriver.StateMachine.Tests.Properties;

/// <summary>
/// <c>IdDictionary</c> behaves like a sorted dictionary. This holds for any distribution of ids, and for any number of
/// immutable maps created from one builder.
/// </summary>
public sealed class IdDictionaryTests
{
    private static readonly ulong[] Boundaries = [0, 31, 32, 1_023, 1_024, ulong.MaxValue];

    // Generates small consecutive ids (the usual case), large ids (assigned after a restore), and boundary values.
    private static readonly Gen<ulong> Id = Gen.OneOf(
        Gen.ULong[1, 70], Gen.ULong[1, 2_000], Gen.ULong[1_048_570, 1_048_600], Gen.ULong,
        Gen.Int[0, Boundaries.Length - 1].Select(i => Boundaries[i]));

    private static readonly Gen<(int Operation, ulong Id)[]> AnyChanges = Gen.Select(Gen.Int[0, 9], Id).Array[0, 300];

    [Fact]
    public void RandomChanges_MatchASortedDictionary() => AnyChanges.Seeded().Sample(changes =>
    {
        var (model, map) = (ImmutableSortedDictionary<ulong, string>.Empty, new IdDictionary<string>());
        foreach (var (operation, id) in changes)
        {
            (model, map) = operation < 6 ? (model.SetItem(id, $"{operation}"), map.SetItem(id, $"{operation}")) : (model.Remove(id), map.Remove(id));
        }

        ShouldMatchModel(map, model, changes);
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Builder_LaterChanges_DoNotAffectMapsBuiltEarlier() => AnyChanges.Seeded().Sample(changes =>
    {
        var (model, builder) = (ImmutableSortedDictionary<ulong, string>.Empty, new IdDictionary<string>().ToBuilder());
        var snapshots = new List<(IdDictionary<string> Map, ImmutableSortedDictionary<ulong, string> Model)>();
        foreach (var (operation, id) in changes)
        {
            switch (operation)
            {
                case < 5:
                    model = model.SetItem(id, $"{operation}");
                    builder[id] = $"{operation}";
                    break;
                case < 8:
                    builder.Remove(id).Should().Be(model.ContainsKey(id));
                    model = model.Remove(id);
                    break;
                case 8 when id % 16 == 0:
                    builder.Clear();
                    model = model.Clear();
                    break;
                default:
                    snapshots.Add((builder.ToImmutable(), model));
                    break;
            }

            builder.Count.Should().Be(model.Count);
        }

        builder.Should().Equal(model);
        snapshots.Add((builder.ToImmutable(), model));
        snapshots.ForEach(pair => ShouldMatchModel(pair.Map, pair.Model, changes));
        snapshots[^1].Map.ToBuilder().ToImmutable().Should().BeSameAs(snapshots[^1].Map);
    });

    [Fact]
    [Trait("Category", "Long")]
    public void FindChangesSince_MapsOfAnyHeight_ListsTheDifferencesInOrderOfId() => Gen.Select(AnyChanges, AnyChanges).Seeded().Sample((first, second) =>
    {
        var earlier = Apply(new IdDictionary<string>(), first);
        var later = Apply(earlier, second);
        IdDictionary<string>[] maps = [new(), earlier, later, Apply(new(), second.Where(change => change.Id < 100))];
        foreach (var (before, after) in maps.SelectMany(_ => maps, (before, after) => (before, after)))
        {
            after.FindChangesSince(before).Should().Equal(before.Keys.Union(after.Keys).Order()
                .Select(id => new EntityChange<string>(before.GetValueOrDefault(id), after.GetValueOrDefault(id)))
                .Where(change => !ReferenceEquals(change.Before, change.After)));
        }

        static IdDictionary<string> Apply(IdDictionary<string> map, IEnumerable<(int Operation, ulong Id)> changes) =>
            changes.Aggregate(map, (result, change) => change.Operation < 6 ? result.SetItem(change.Id, $"{change}") : result.Remove(change.Id));
    });

    [Fact]
    public void Add_ExistingId_ThrowsAndNamesTheId()
    {
        var map = new IdDictionary<string>().Add(7, "seven");

        map.Invoking(dictionary => dictionary.Add(7, "other")).Should().Throw<ArgumentException>().WithMessage("*id 7*");
        map.Invoking(dictionary => dictionary[8]).Should().Throw<KeyNotFoundException>().WithMessage("*id 8*");
        map.Should().ContainSingle().Which.Should().Be(KeyValuePair.Create(7UL, "seven"));
    }

    private static void ShouldMatchModel(IdDictionary<string> map, ImmutableSortedDictionary<ulong, string> model, (int Operation, ulong Id)[] changes)
    {
        map.Should().Equal(model);
        (map.Count, map.IsEmpty).Should().Be((model.Count, model.IsEmpty));
        map.Keys.Should().Equal(model.Keys);
        map.Values.Should().Equal(model.Values);
        changes.SelectMany(change => new[] { change.Id, change.Id + 1, change.Id ^ (1UL << 40) })
            .Where(id => map.GetValueOrDefault(id) != model.GetValueOrDefault(id)
                || map.ContainsKey(id) != model.ContainsKey(id))
            .Should().BeEmpty("the map should answer for each id as the model does");
    }
}
