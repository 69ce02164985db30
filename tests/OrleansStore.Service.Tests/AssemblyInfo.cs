[assembly: AssemblyTrait("Category", "Quick")]
[assembly: AssemblyTrait("Category", "Virtual")]
