using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>
/// Groups the silent and down workers by what they share: the whole cluster, a region, a zone, a rack, a host, or the
/// time at which they fell silent. A worker belongs only to the first of these groups that fits.
/// </summary>
internal sealed class SilentGroups
{
    private const int MinWorkersInPlace = 2;
    private const int MinWorkersAtSameTime = 3;

    // A few survivors must not hide the failure of a large zone.
    private const int MinSilentPercent = 90;

    private const int MaxListedPlaces = 3;
    private const string Connection =
        "the workers' proxy, which needs the nodes' HTTP port too, and, with TLS, its certificates";

    private readonly SortedSet<ulong> groupedIds = [];

    public SilentGroups(PlacementSnapshot snapshot)
    {
        if (snapshot.Workers.Values.Count(NeedsExplanation) < MinWorkersInPlace)
        {
            return;
        }

        Worker[] workers = [.. snapshot.Workers.Values.Where(worker => !worker.IsRetired)];
        if (HaveFailedTogether(workers))
        {
            var problem = $"{DescribeSilentShare(workers)} have stopped sending heartbeats";
            Add(workers, problem, $"the network to the driver, {Connection}");
            return;
        }

        var level = snapshot.FeatureLevel;
        AddPlaces("in region", workers, worker => new Place(GetZone(worker).Region));
        AddPlaces("in zone", workers, worker => new Place(GetZone(worker).Zone, GetZone(worker).Region));
        AddPlaces("in rack", workers, worker => new Place(
            LocationComparer.GetRackKey(worker.Location, level), GetZone(worker).Region, GetZone(worker).Zone));
        AddPlaces("on host", workers, worker => new Place(GetHost(worker)));
        AddSimultaneous(workers, snapshot.Settings.UnhealthyAfterMs);

        (string Region, string Zone) GetZone(Worker worker) => LocationComparer.GetZoneKey(worker.Location, level);
    }

    /// <summary>The groups, widest first. Places of one kind, such as two zones, form one group.</summary>
    public List<Group> All { get; } = [];

    /// <summary>Whether a worker belongs to any group.</summary>
    public bool Contains(Worker worker) => groupedIds.Contains(worker.Id);

    private static bool IsSilent(Worker worker) => HealthOf.Worker(worker) is WorkerHealth.Silent or WorkerHealth.Down;

    private static string GetHost(Worker worker) => AddressParser.Split(worker.GrpcAddress).Host.ToLowerInvariant();

    private static string DescribeSilentShare(Worker[] workers)
    {
        var silentCount = workers.Count(IsSilent);
        if (silentCount < workers.Length)
        {
            return InvariantText.Of($"{silentCount} of the {workers.Length} workers");
        }

        return silentCount == 2 ? "both workers" : InvariantText.Of($"all {silentCount} workers");
    }

    // A worker in maintenance, or one that has been drained, was probably stopped on purpose.
    private bool NeedsExplanation(Worker worker)
    {
        return IsSilent(worker) && !worker.IsInMaintenance && !worker.IsDrained && !Contains(worker);
    }

    private bool HaveFailedTogether(Worker[] workers) =>
        workers.Count(NeedsExplanation) >= MinWorkersInPlace
        && workers.Count(IsSilent) * 100 >= workers.Length * MinSilentPercent;

    private void AddPlaces(string kind, Worker[] workers, Func<Worker, Place> getPlace)
    {
        var failedPlaces = workers.GroupBy(getPlace)
            .Where(place => place.Key.Name.Length > 0 && HaveFailedTogether([.. place]))
            .ToArray();
        if (failedPlaces.Length == 0)
        {
            return;
        }

        var names = string.Join(", ", failedPlaces.Take(MaxListedPlaces).Select(place => place.Key.Describe()));
        var places = failedPlaces.Length switch
        {
            1 => $"{kind} {names}",
            <= MaxListedPlaces => $"{kind}s {names}",
            _ => InvariantText.Of($"{kind}s {names} and {failedPlaces.Length - MaxListedPlaces} more"),
        };
        Worker[] workersThere = [.. failedPlaces.SelectMany(place => place)];
        var problem = $"{DescribeSilentShare(workersThere)} {places} have stopped sending heartbeats";
        Add(workersThere, problem, $"the power and the network there, {Connection}");
    }

    // Finds the most workers whose last heartbeats fall into one window. They may share a proxy, which no state shows.
    private void AddSimultaneous(Worker[] workers, long windowMs)
    {
        var oldestFirst = workers.Where(NeedsExplanation).OrderBy(worker => worker.LastHeartbeatUnixMs).ToArray();
        var largest = ArraySegment<Worker>.Empty;
        var first = 0;
        for (var last = 0; last < oldestFirst.Length; last++)
        {
            while (oldestFirst[last].LastHeartbeatUnixMs - oldestFirst[first].LastHeartbeatUnixMs > windowMs)
            {
                first++;
            }

            var count = last - first + 1;
            if (count > largest.Count)
            {
                largest = new ArraySegment<Worker>(oldestFirst, first, count);
            }
        }

        if (largest.Count < MinWorkersAtSameTime)
        {
            return;
        }

        var names = Wording.FormatWorkers([.. largest.Select(worker => worker.Id).Order()]);
        var time = Wording.FormatTime(largest[0].LastHeartbeatUnixMs);
        Add(largest, $"{names} fell silent together, at about {time}", $"what changed at that time, {Connection}");
    }

    private void Add(IEnumerable<Worker> workers, string problem, string whatToCheck)
    {
        Worker[] members = [.. workers.Where(NeedsExplanation)];
        groupedIds.UnionWith(members.Select(worker => worker.Id));
        All.Add(new Group(members, problem, whatToCheck));
    }

    /// <summary>Workers whose silence probably has one cause.</summary>
    internal sealed record Group(Worker[] Workers, string Problem, string WhatToCheck);

    // A name is empty if it is unknown, and is unique only within the enclosing region and zone.
    private readonly record struct Place(string Name, string Region = "", string Zone = "")
    {
        public string Describe()
        {
            var zone = Zone.Length == 0 ? "" : $" of zone {QuotedText.Of(Zone)}";
            var region = Region.Length == 0 ? "" : $" of region {QuotedText.Of(Region)}";
            return QuotedText.Of(Name) + zone + region;
        }
    }
}
