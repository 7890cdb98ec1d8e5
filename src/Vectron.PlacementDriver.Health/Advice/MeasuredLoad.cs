namespace Vectron.PlacementDriver.Health.Advice;

/// <summary>The figures of a worker's load that people may be shown. Null stands for "not reported".</summary>
public readonly record struct MeasuredLoad(
    double? CpuPercent, double? MemoryPercent, double? DiskPercent, long? Vectors)
{
    // Vectron's workers always send this for both the processor and the disk. Their memory figure is no percentage
    // either: it is the mebibytes in use, divided by 100.
    private const int Placeholder = 50_000;

    /// <summary>
    /// Converts reported figures, in which usage is in thousandths of a percent. Placeholders become null, and so do
    /// fields that were not sent, which arrive as 0.
    /// </summary>
    public static MeasuredLoad Of(int cpu, int memory, int disk, long vectors)
    {
        double? cpuPercent = HasCpu(cpu, disk) ? ToPercent(cpu) : null;
        double? memoryPercent = memory > 0 && !ArePlaceholders(cpu, disk) ? ToPercent(memory) : null;
        double? diskPercent = HasDisk(cpu, disk) ? ToPercent(disk) : null;
        long? vectorCount = vectors > 0 ? vectors : null;
        return new MeasuredLoad(cpuPercent, memoryPercent, diskPercent, vectorCount);
    }

    /// <summary>Whether the disk usage is a measurement.</summary>
    public static bool HasDisk(int cpu, int disk) => disk > 0 && !ArePlaceholders(cpu, disk);

    private static bool HasCpu(int cpu, int disk)
    {
        // A processor usage of 0 counts as a measurement only if a disk usage was sent too.
        var wasSent = cpu != 0 || disk != 0;
        return wasSent && !ArePlaceholders(cpu, disk);
    }

    private static bool ArePlaceholders(int cpu, int disk) => cpu == Placeholder && disk == Placeholder;

    private static double ToPercent(int thousandths) => thousandths / 1000.0;
}
