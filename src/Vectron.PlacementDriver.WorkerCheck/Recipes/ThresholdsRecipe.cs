using System.Runtime.InteropServices;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Recipes;

/// <summary>
/// Change 11: a merge of segments stalls the shard, but only after 45 minutes. So this recipe looks for the values of
/// DefaultThresholds in the program, where its size, age and fan-in are three consecutive 64-bit numbers.
/// </summary>
internal static class ThresholdsRecipe
{
    private const long MaxBytes = 512 << 20;
    private const long TenMinutesInNanoseconds = 600_000_000_000;
    private const long DayInNanoseconds = 86_400_000_000_000;
    private const long OriginalFanIn = 4;
    private const long NeverMerge = int.MaxValue;

    public static async Task RunAsync(WorkerLab lab, Judge judge)
    {
        var program = await Task.Run(() => FileSizeLimit.WorkerProgram.ReadBytes(lab.Program), lab.Closing);
        bool Has(long maxAge, long fanIn) =>
            program.AsSpan().IndexOf(MemoryMarshal.AsBytes<long>([MaxBytes, maxAge, fanIn])) >= 0;

        var hasOriginalValue = Has(TenMinutesInNanoseconds, OriginalFanIn)
            || Has(TenMinutesInNanoseconds, NeverMerge)
            || Has(DayInNanoseconds, OriginalFanIn);
        Judge.Control(hasOriginalValue || Has(DayInNanoseconds, NeverMerge), "the thresholds are found in the program");
        judge.Expect(11, !hasOriginalValue, "segments are merged, or sealed every ten minutes");
    }
}
