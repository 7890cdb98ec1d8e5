using SharpFuzz;
using Vectron.PlacementDriver.Fuzzing;

// Commands:
//   list               Prints the names of the fuzz targets.
//   fuzz NAME          Runs a target under afl-fuzz. The libraries must be instrumented.
//   seeds NAME FOLDER  Writes a target's seed inputs to the folder.
//   run NAME FILE...   Runs a target on the given files to reproduce a failure.
switch (args)
{
    case ["list"]:
        Console.WriteLine(string.Join('\n', FuzzTargets.All.Select(target => target.Name)));
        return 0;
    case ["fuzz", var name]:
        Fuzzer.Run((Stream stream) =>
        {
            using var input = new MemoryStream();
            stream.CopyTo(input);
            GetTarget(name).Run(input.ToArray());
        });
        return 0;
    case ["seeds", var name, var folder]:
        _ = Directory.CreateDirectory(folder);
        foreach (var (seed, i) in GetTarget(name).GetSeeds().Select((seed, i) => (seed, i)))
        {
            File.WriteAllBytes(Path.Combine(folder, $"seed-{i:D2}"), seed);
        }

        return 0;
    case ["run", var name, .. var files]:
        foreach (var file in files)
        {
            Console.WriteLine(file);
            GetTarget(name).Run(File.ReadAllBytes(file));
        }

        return 0;
    default:
        Console.Error.WriteLine("usage: list | fuzz NAME | seeds NAME FOLDER | run NAME FILE...");
        return 2;
}

static FuzzTarget GetTarget(string name) => FuzzTargets.All.SingleOrDefault(target => target.Name == name)
    ?? throw new ArgumentException($"there is no target {name}; use one of: {string.Join(", ", FuzzTargets.All.Select(target => target.Name))}");
