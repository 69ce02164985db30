[assembly: AssemblyTrait("Category", "Virtual")]
