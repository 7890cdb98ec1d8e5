namespace Vectron.PlacementDriver.Testing.PlacementQuality;

/// <summary>Plays a random history. Even seeds have three zones, and odd seeds have none.</summary>
public static class SeededHistory
{
    private const int StepCount = 4;

    public static ModelCluster Play(HistoryKind kind, int seed)
    {
        var random = new Random(seed);
        var cluster = new ModelCluster(zoneCount: seed % 2 == 0 ? 3 : 1);
        AddWorkers(kind == HistoryKind.Shrinking ? random.Next(21, 31) : random.Next(9, 16));
        CreateCollections(kind == HistoryKind.SmallCollections ? 80 : 6);
        cluster.Settle();
        for (var step = 0; step < StepCount; step++)
        {
            if (kind is HistoryKind.Shrinking or HistoryKind.Replacement)
            {
                AddWorkers(kind == HistoryKind.Replacement ? 1 : 0);
                cluster.DrainOldestWorkers(kind == HistoryKind.Replacement ? 1 : random.Next(1, 4));
            }
            else
            {
                AddWorkers(random.Next(1, 7));
                CreateCollections(kind == HistoryKind.SmallCollections ? 10 : 1);
            }

            cluster.Settle();
        }

        return cluster;

        void AddWorkers(int count)
        {
            for (var i = 0; i < count; i++)
            {
                cluster.AddWorker(gibibytes: kind == HistoryKind.UnequalWorkers ? 16 << random.Next(3) : 16);
            }
        }

        void CreateCollections(int count)
        {
            for (var i = 0; i < count; i++)
            {
                cluster.CreateCollection(kind == HistoryKind.SmallCollections ? random.Next(1, 5) : random.Next(8, 65));
            }
        }
    }
}
